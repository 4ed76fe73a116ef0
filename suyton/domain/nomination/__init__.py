"""A nomination, from its proposal to the award and any later correction or cancellation."""
