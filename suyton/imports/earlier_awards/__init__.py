"""The import of the awards, ratings and initiatives of earlier years."""
