"""The import of users and their offices."""
