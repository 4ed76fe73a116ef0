"""A type's deserializer is cached for the process, but only for types that live as long."""

from decimal import Decimal
from unittest.mock import patch

from pydantic import TypeAdapter

from suyton.adapters.payloads.converter import DATA_CONVERTER, CachedPayloadConverter
from suyton.domain.round.score_table import FinalScore

SCORE = FinalScore("unit-1", Decimal("97.50"), "theo kết luận của hội nghị")


def test_a_decimal_comes_back_as_it_went():
    payloads = DATA_CONVERTER.payload_converter.to_payloads([SCORE])
    assert DATA_CONVERTER.payload_converter.from_payloads(payloads, [FinalScore]) == [SCORE]


def test_another_run_builds_no_reader_again():
    payload = CachedPayloadConverter().to_payload(SCORE)
    CachedPayloadConverter().from_payload(payload, FinalScore)
    with patch.object(TypeAdapter, "__init__", side_effect=AssertionError("built anew")):
        assert CachedPayloadConverter().from_payload(payload, FinalScore) == SCORE
