"""Checks of the invariants that span cases, as pure functions of what is stored."""
