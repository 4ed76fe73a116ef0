"""One reader per file format. Each passes the cells that it finds to a ``WorkbookBuilder``."""
