"""What Temporal carries: JSON, with rules named by their sum, and encrypted (docs/security.md)."""
