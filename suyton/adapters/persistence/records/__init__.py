"""Stores the records of nominees: their names, facts and links."""
