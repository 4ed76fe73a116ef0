"""The import of units and their blocs."""
