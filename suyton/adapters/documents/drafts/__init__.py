"""Word drafts, rendered from templates that an office can replace with its own."""
