"""A breadth-first search of every state that the pure domain can reach in a few small scenarios."""
