"""Exemplary models (điển hình tiên tiến): the adapters."""
