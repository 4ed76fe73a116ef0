"""The preview of a spreadsheet, with its questions and errors."""
