"""What the workflows share: recording acts, signals, notices, ids and timeouts."""
