"""Services that do acts."""
