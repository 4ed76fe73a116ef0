"""Tasks that run in the API's process for as long as it serves."""
