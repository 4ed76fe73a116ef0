"""Signs PDFs (PAdES) and verifies their signatures."""
