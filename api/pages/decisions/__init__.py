"""Pages for drafting, signing and issuing decisions."""
