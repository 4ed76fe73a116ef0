"""Case files and archive packages, which can be verified offline."""
