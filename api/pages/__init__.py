"""The HTML pages, which offer the same cases and acts as the JSON API."""
