"""Exemplary models (điển hình tiên tiến): honoured work, described so that others can copy it."""
