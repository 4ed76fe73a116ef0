"""Real provincial texts, written as rule files and played through the service."""
