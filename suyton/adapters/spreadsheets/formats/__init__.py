"""One reader per spreadsheet format. All of them yield ``FoundSheet`` objects."""
