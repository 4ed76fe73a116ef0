"""The import of earlier years' awards: the web layer."""
