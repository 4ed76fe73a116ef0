"""What is read from a nomination's audit entries, because its state does not keep it."""
