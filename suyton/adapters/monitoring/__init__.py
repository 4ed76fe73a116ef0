"""Monitoring of a process: metrics, traces and logs."""
