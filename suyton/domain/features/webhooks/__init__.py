"""Webhooks and incoming events: the rules."""
