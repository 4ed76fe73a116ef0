"""Writes the audit log: entries, the hashes of state, and the notices that any act can cause."""
