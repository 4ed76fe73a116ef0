"""Stores what decisions need besides their state: numbers, signatures and paper entries."""
