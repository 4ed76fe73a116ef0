"""Exports for inspectors and archives that can be verified without database or network."""
