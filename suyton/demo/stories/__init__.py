"""The parts of the story that the demonstration plays."""
