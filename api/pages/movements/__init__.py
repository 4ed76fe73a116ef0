"""Pages of emulation movements and their models."""
