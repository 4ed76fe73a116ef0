"""JSON API: the set-up of a province, its units, people and rules."""
