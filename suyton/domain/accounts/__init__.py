"""User accounts and their roles, managed by the province's administrators."""
