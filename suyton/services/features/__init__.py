"""The services of the optional features."""
