"""Stores provinces, units, blocs and their rules."""
