"""The import of units, people and proposals from spreadsheets: the rules."""
