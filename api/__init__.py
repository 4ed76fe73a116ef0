"""The HTTP layer: JSON routes and HTML pages. Business rules live in the domain."""
