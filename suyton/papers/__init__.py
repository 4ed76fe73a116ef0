"""Pure functions that build each paper's template content from a case and an office."""
