"""Sample values for the tests of records."""

from suyton.domain.record.record import Rating, RatingLevel

UNIT = "ban-dan-toc"

EXCELLENT = Rating(2022, RatingLevel.EXCELLENT)
