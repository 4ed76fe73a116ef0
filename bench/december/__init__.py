"""Latency of an act on a case that the worker must first replay, among December's open cases."""
