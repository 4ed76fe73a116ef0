"""Parsers for what offices write: names, dates, abbreviations and the names of awards."""
