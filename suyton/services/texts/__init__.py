"""Words stored data in the reader's language, for both the pages and the API."""
