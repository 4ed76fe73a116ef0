"""Imports from spreadsheets: reading a list, planning its acts, previewing them and carrying them out."""
