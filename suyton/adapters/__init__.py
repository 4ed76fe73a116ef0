"""Code that does I/O: the database, files, PDFs, e-mail and other systems."""
