"""The JSON routes and the HTML pages, which both call `suyton.services`."""
