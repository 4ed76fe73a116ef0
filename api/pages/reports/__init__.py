"""History, search and statistics pages."""
