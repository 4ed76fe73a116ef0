"""Services that check users' acts and send them to the workflows."""
