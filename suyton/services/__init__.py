"""The use cases behind routes and pages: acts, queries, papers and background work."""
