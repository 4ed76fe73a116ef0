"""Reads and writes spreadsheets: score sheets, import lists and exports."""
