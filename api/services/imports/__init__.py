"""Imports of units, people and proposals from spreadsheets, for the pages and the API."""
