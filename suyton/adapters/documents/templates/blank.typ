// Nothing. Drawn after each paper, so that Typst forgets the one before (see typst_rendering.py).
