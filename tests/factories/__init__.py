"""A province's year played straight on the register, for the benchmarks and for the tests."""
