"""Read-only queries for list pages, tasks and the progress of cases."""
