"""The checks behind ``suyton verify``."""
