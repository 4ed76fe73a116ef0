"""A type's reader is built once for the whole process, and only for types that live as long."""

from decimal import Decimal
from unittest.mock import patch

from pydantic import TypeAdapter

from suyton.adapters.payloads.converter import DATA_CONVERTER, SharedReaders
from suyton.domain.round.score_table import FinalScore

SCORE = FinalScore("unit-1", Decimal("97.50"), "theo kết luận của hội nghị")


def test_a_decimal_comes_back_as_it_went():
    payloads = DATA_CONVERTER.payload_converter.to_payloads([SCORE])
    assert DATA_CONVERTER.payload_converter.from_payloads(payloads, [FinalScore]) == [SCORE]


def test_another_run_builds_no_reader_anew():
    payload = SharedReaders().to_payload(SCORE)
    SharedReaders().from_payload(payload, FinalScore)
    with patch.object(TypeAdapter, "__init__", side_effect=AssertionError("built anew")):
        assert SharedReaders().from_payload(payload, FinalScore) == SCORE
