"""Writes nominations, rounds, sittings and decisions, with their votes, scores and files."""
