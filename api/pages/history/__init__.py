"""The pages of the audit history, and the search."""
