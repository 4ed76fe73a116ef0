"""Benchmarks that the README quotes: the whole procedure through the API, and bare Temporal."""
