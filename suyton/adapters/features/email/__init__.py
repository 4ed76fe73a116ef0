"""Notifications by e-mail: the adapters."""
