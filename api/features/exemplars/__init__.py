"""Exemplary models (điển hình tiên tiến): the web layer."""
