"""Pages for administering a province and the service."""
