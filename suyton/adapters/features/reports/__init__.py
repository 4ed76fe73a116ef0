"""Statistics, yearly tables, the auditor's exceptions, and who is due for an award: the adapters."""
