"""A type's deserializer is cached for the process, but only for types that live as long."""

import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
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


def test_threads_that_meet_a_new_type_together_build_its_adapter_once():
    builds = []

    @dataclass
    class Message:
        text: str

        @classmethod
        def __get_pydantic_core_schema__(cls, source, handler):
            builds.append(source)
            time.sleep(0.1)  # lets the other threads arrive
            return handler(source)

    payload = CachedPayloadConverter().to_payload(Message("a"))
    with ThreadPoolExecutor(12) as threads:
        read = list(threads.map(lambda _: CachedPayloadConverter().from_payload(payload, Message), range(12)))
    assert read == [Message("a")] * 12
    assert len(builds) == 1
