"""Webhooks and incoming events: the web layer."""
