"""The comparison of answers finds what would break a program, and nothing else."""

import pytest

from tests.compatibility.answers.comparison import list_differences, parse_accepted_changes

REQUEST = "scene #1 van-thu GET /decisions/d-1"
ISSUE = {"act": "issue", "href": "/issue"}
NUMBER = {"act": "number", "href": "/number"}


def compare(released, today, status=200):
    return list_differences({REQUEST: {"status": 200, "body": released}}, {REQUEST: {"status": status, "body": today}})


@pytest.mark.parametrize(
    ("released", "today"),
    [
        ({"stage": "issued"}, {"stage": "issued", "is_new": True}),
        ({"at": "2026-12-22T02:00:01Z"}, {"at": "2026-12-22T02:03:00.5Z"}),
        ({"hash": "a" * 64}, {"hash": "b" * 64}),
        ({"detail": "Give a reason."}, {"detail": "Say why."}),
        ({"items": [{"id": "a"}, {"id": "b"}]}, {"items": [{"id": "b"}, {"id": "a"}]}),
    ],
)
def test_new_keys_times_hashes_sentences_and_the_order_of_entries_may_change(released, today):
    assert compare(released, today) == []


@pytest.mark.parametrize(
    ("released", "today", "fields"),
    [
        ({"outcome": "bloc_over_quota"}, {"outcome": "bloc_tie_lost"}, ["outcome"]),
        ({"detail": "Give a reason."}, {}, ["detail"]),
        ({"is_due": True}, {"is_due": 1}, ["is_due"]),
        ({"due_at": "2026-12-22T10:00:00Z"}, {"due_at": "2026-12-23T10:00:00Z"}, ["due_at"]),
        ({"items": [{"id": "a"}]}, {"items": []}, ["items"]),
        ({"items": [{"id": "a", "year": 2026}]}, {"items": [{"id": "a", "year": 2025}]}, ["items.year"]),
        ({"next_acts": [ISSUE]}, {"next_acts": [ISSUE, NUMBER]}, ["next_acts[number]"]),
        ({"next_acts": [ISSUE]}, {"next_acts": [NUMBER, ISSUE]}, ["next_acts[number]", "order of next_acts"]),
        ({"next_acts": [ISSUE, NUMBER]}, {"next_acts": [NUMBER, ISSUE]}, ["order of next_acts"]),
    ],
)
def test_any_other_change_is_a_difference(released, today, fields):
    assert [difference.field for difference in compare(released, today)] == fields


def test_a_new_refusal_is_a_difference():
    assert [difference.field for difference in compare({}, {}, status=409)] == ["HTTP status"]


def test_an_accepted_change_covers_only_its_route_and_field():
    (difference,) = compare({"total_vnd": 1}, {"total_vnd": 2})
    changes = parse_accepted_changes(
        "GET /decisions/{id} | total_vnd | The sum was wrong.\n"
        "GET /decisions | total_vnd | The sum was wrong.\n"
        "GET /decisions/{id} | stage | The stage was wrong.\n"
    )
    assert [change.covers(difference) for change in changes] == [True, False, False]


def test_an_accepted_change_needs_its_reason():
    with pytest.raises(ValueError, match="reason"):
        parse_accepted_changes("GET /decisions/{id} | total_vnd |")
