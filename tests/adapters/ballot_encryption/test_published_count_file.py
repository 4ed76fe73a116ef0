"""The file of a published count is written deterministically and parsed strictly."""

import json
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from suyton.adapters.ballot_encryption.published_count_file import (
    CountFileFault,
    hash_count_text,
    parse_count_bytes,
    parse_count_text,
    serialize_published_count,
)
from suyton.domain.ballot.ballot import Choice
from suyton.domain.ballot.published_count import PublishedBallotPaper
from tests.support.counts import HEALTH, build_published_count_from_letters

COUNT = build_published_count_from_letters()


def test_a_count_file_is_read_back_unchanged():
    assert parse_count_text(serialize_published_count(COUNT)) == COUNT
    assert serialize_published_count(parse_count_text(serialize_published_count(COUNT))) == serialize_published_count(
        COUNT
    )


def test_the_format_of_a_count_never_changes():
    """The audit log has its SHA-256, so a new format would make earlier counts look altered."""
    known = "ed9583bf44e48d21f34de6191e1ccbe4e6c5442e629fb7671ee49ae60d57f983"
    assert hash_count_text(serialize_published_count(COUNT)) == known


def test_names_stay_with_the_papers_of_an_open_ballot():
    paper = PublishedBallotPaper({HEALTH: Choice.YES}, "u1", "Đơn vị 1")
    held = replace(COUNT, papers=(paper,), opinions=({HEALTH: Choice.NO},))
    assert parse_count_text(serialize_published_count(held)) == held


def test_the_order_in_which_a_paper_was_filled_in_is_not_stored():
    turned = tuple(PublishedBallotPaper(dict(reversed(list(paper.choices.items())))) for paper in COUNT.papers)
    assert serialize_published_count(replace(COUNT, papers=turned)) == serialize_published_count(COUNT)


def test_a_count_file_omits_default_values_and_accepts_them_when_written_out():
    document = json.loads(serialize_published_count(COUNT))
    assert set(document["papers"][0]) == {"choices"}
    document["papers"][0] |= {"voter_id": "", "voter_name": ""}
    assert parse_count_text(json.dumps(document, indent=2)) == COUNT


def _changed(change: Callable[[dict[str, Any]], object]) -> bytes:
    document = json.loads(serialize_published_count(COUNT))
    change(document)
    return json.dumps(document).encode()


BROKEN: list[tuple[str, bytes]] = [
    ("(file)", b""),
    ("(file)", b"\xff\xfe"),
    ("(file)", b"[]"),
    ("(file)", b"[" * 100_000),
    ("(file)", serialize_published_count(COUNT)[:-20].encode()),
    ("(file)", b'{"format": ' + b"9" * 5_000 + b"}"),
    ("(file)", b'{"format": 1, "title": "\\ud800"}'),
    ("format", b"{}"),
    ("format", _changed(lambda count: count.update(format=4))),
    ("format", _changed(lambda count: count.update(format=True))),
    ("title", b'{"format": 1, "title": "a", "title": "b"}'),
    ("NaN", b'{"format": NaN}'),
    ("tally", _changed(lambda count: count.pop("tally"))),
    ("tally.lines[0].yes", _changed(lambda count: count["tally"]["lines"][0].update(yes="8"))),
    ("tally.lines[0].yes", _changed(lambda count: count["tally"]["lines"][0].update(yes=True))),
    ("tally.lines[1].votes", _changed(lambda count: count["tally"]["lines"][1].update(votes=8))),
    (f"papers[3].choices.{HEALTH}", _changed(lambda count: count["papers"][3]["choices"].update({HEALTH: "maybe"}))),
    ("papers[0].time", _changed(lambda count: count["papers"][0].update(time="now"))),
    (
        "ballot.rules[0].rule.threshold",
        _changed(lambda count: count["ballot"]["rules"][0]["rule"]["threshold"].update(denominator=0)),
    ),
    ("ballot.opens_at", _changed(lambda count: count["ballot"].update(opens_at=1698886800))),
]


@pytest.mark.parametrize(("place", "content"), BROKEN)
def test_a_broken_file_is_refused_with_its_first_error_and_location(place, content):
    with pytest.raises(CountFileFault) as refused:
        parse_count_bytes(content)
    assert refused.value.json_path == place
    assert "\n" not in str(refused.value)
