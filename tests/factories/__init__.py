"""Factories that write a province's year directly to the database, for benchmarks and tests."""
