"""The `suyton` commands, one file each."""
