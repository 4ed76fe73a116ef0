"""The `suyton` commands. Each returns its exit status, or None for 0."""
