"""Exemplary models (điển hình tiên tiến)."""
