"""The business rules, as pure functions of a case's state, an act and the given time."""
