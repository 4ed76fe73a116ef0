"""What cases have waited for: the tasks that the audit log records, and the waits that follow from them."""
