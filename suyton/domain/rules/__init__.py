"""The domain's model of a rule pack."""
