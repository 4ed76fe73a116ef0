"""JSON routes and HTML pages over one layer of services."""
