"""Document storage by SHA-256, PDF rendering, Word drafts, digital signatures and uploads."""
