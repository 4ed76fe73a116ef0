"""A code is read as people type it, and nothing else is read as a code."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.decision.issuing.lookup_codes import (
    LOOKUP_CODE_ALPHABET,
    LOOKUP_CODE_LENGTH,
    build_verification_url,
    format_lookup_code,
    parse_lookup_code,
)

CODES = st.text(LOOKUP_CODE_ALPHABET, min_size=LOOKUP_CODE_LENGTH, max_size=LOOKUP_CODE_LENGTH)


@pytest.mark.parametrize(
    "typed", ["7K3M-9QX1-20ND", "7k3m9qx120nd", " 7K3M 9QXl 2ond ", "7K3M–9QXI–2OND", "7-K-3-M-9-Q-X-L-2-O-N-D"]
)
def test_a_code_is_read_however_it_is_typed(typed):
    assert parse_lookup_code(typed) == "7K3M9QX120ND"


@pytest.mark.parametrize(
    "typed", ["", "7K3M-9QX1-20N", "7K3M-9QX1-20NDD", "7K3M-9QX1-20NU", "7K3M-9QX1-20N'", "7K3M-9QX1-20NÐ"]
)
def test_a_malformed_lookup_code_parses_as_empty(typed):
    assert parse_lookup_code(typed) == ""


def test_a_letter_whose_capital_is_plain_is_not_taken_for_it():
    assert "ſ".upper() == "S"
    assert parse_lookup_code("7K3M9QX120Nſ") == ""


@given(CODES)
def test_a_printed_code_is_read_back(code):
    assert parse_lookup_code(format_lookup_code(code)) == code
    assert parse_lookup_code(format_lookup_code(code).lower()) == code


@pytest.mark.slow
@given(st.text(max_size=80))
def test_whatever_is_typed_is_read_as_a_code_or_as_none(typed):
    code = parse_lookup_code(typed)
    assert code == "" or (len(code) == LOOKUP_CODE_LENGTH and set(code) <= set(LOOKUP_CODE_ALPHABET))


def test_a_url_needs_a_site_and_a_code():
    assert build_verification_url("https://tdkt.vn/", "7K3M9QX120ND") == "https://tdkt.vn/verify/7K3M9QX120ND"
    assert build_verification_url(public_url="", code="7K3M9QX120ND") == ""
    assert build_verification_url("https://tdkt.vn", code="") == ""
