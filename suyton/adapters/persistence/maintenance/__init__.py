"""Backups, migration, consistency checks and repairs."""
