"""Temporal payloads: JSON, with rules replaced by their hash, encrypted (docs/security.md)."""
