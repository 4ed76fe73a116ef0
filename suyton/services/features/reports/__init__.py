"""The auditor's exceptions, awards by year, and who is due for an award."""
