"""Home pages, personal settings and live updates."""
