"""The import of units, people and proposals from spreadsheets: the web layer."""
