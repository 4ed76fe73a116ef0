"""Webhooks and incoming events: the adapters."""
