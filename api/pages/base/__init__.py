"""What all pages share: the page context, forms and formatting."""
