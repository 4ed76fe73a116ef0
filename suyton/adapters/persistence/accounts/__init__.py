"""Stores accounts, credentials and each user's own data."""
