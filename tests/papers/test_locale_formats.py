"""Numbers and abbreviations as a Vietnamese office writes them."""

from datetime import UTC, datetime
from decimal import Decimal

import pytest

from suyton.domain.units.organisation import Unit
from suyton.papers.formatting import (
    format_decimal,
    format_official_time,
    format_percent,
    format_two_digits,
)
from suyton.papers.letterheads import abbreviate_unit_name


@pytest.mark.parametrize(
    ("hundredths", "said"), [(8667, "86,67"), (10_000, "100"), (7500, "75"), (50, "0,5"), (0, "0")]
)
def test_a_share_has_a_comma_and_no_idle_zeros(hundredths, said):
    assert format_percent(hundredths) == said


def test_a_count_below_ten_takes_a_zero():
    assert [format_two_digits(count) for count in (0, 9, 10, 150)] == ["00", "09", "10", "150"]


@pytest.mark.parametrize(
    ("value", "said"), [("96.50", "96,5"), ("100", "100"), ("0.125", "0,125"), ("10.0", "10"), ("1E+2", "100")]
)
def test_points_are_printed_with_a_decimal_comma(value, said):
    assert format_decimal(Decimal(value)) == said
    assert format_decimal(value=None) == ""


def test_a_timestamp_is_formatted_in_hanoi_time():
    late = datetime(2024, 1, 4, 17, 5, tzinfo=UTC)
    assert format_official_time(late) == "00 giờ 05 phút, ngày 05 tháng 01 năm 2024"  # 00:05 on 5 January 2024


@pytest.mark.parametrize(
    ("short", "symbol"),
    [
        ("Sở GD&ĐT", "SGDĐT"),  # Education and Training, abbreviated
        ("Ban Dân tộc", "BDT"),
        ("Sở Y tế", "SYT"),
        ("Sở VH,TT&DL", "SVHTTDL"),
        ("Sở LĐ-TB&XH", "SLĐTBXH"),
        ("", "SXD"),
    ],
)
def test_a_units_symbol_is_made_of_its_initials(short, symbol):
    assert abbreviate_unit_name(Unit("u", "Sở Xây dựng", short)) == symbol
