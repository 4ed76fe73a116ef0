"""Award decisions: drafting, signing, numbering, issuing and changing them, and who may sign."""
