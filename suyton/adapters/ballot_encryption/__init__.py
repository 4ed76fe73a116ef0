"""Encrypted ballot papers: their encoding, padding and keys, and the published count."""
