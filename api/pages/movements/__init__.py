"""Pages of emulation movements and their exemplars."""
