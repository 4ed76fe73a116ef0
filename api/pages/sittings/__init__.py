"""Sittings of the council: convening, presence, written opinions, the vote and its count."""
