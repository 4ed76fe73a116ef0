"""Optional features. Only the wiring files that `pyproject.toml` names may import them."""
