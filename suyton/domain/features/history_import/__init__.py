"""The import of earlier years' awards: the rules."""
