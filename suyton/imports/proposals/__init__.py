"""The import of a unit's proposals."""
