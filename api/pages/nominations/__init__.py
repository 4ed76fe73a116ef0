"""Pages for proposing and following nominations."""
