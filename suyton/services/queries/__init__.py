"""Services that read and combine stored data."""
