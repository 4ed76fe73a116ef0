"""An act on a case that the worker must first replay, among the open cases of a December."""
