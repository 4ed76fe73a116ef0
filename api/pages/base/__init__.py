"""Code shared by all pages: the page context, forms and formatting."""
