"""Exemplary models (điển hình tiên tiến): what was honoured, told so that others can do it too."""
