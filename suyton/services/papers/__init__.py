"""Services that render papers."""
