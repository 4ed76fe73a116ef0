"""HTTP code that routes and pages share."""
