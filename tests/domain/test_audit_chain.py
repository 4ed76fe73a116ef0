"""Any change, removal or reordering in an audit chain is detected and located."""

from collections.abc import Callable
from dataclasses import fields, replace
from datetime import datetime, timedelta, timezone

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.audit import (
    DOSSIER_DESTROYED_TAG,
    GENESIS_HASH,
    Entry,
    SealedEntry,
    compute_entry_hash,
    find_first_broken_link,
    with_personal_data_hash,
)
from tests.domain.cases import HOUR, NOW, build_document

CHAIN = "nomination:n1"


def build_entry(number: int) -> Entry:
    return Entry(
        chain=CHAIN,
        key=f"key-{number}",
        tag="unit:nomination:proposed",
        at=NOW + number * HOUR,
        account_id="ban-dan-toc",
        account_name="Nguyễn Văn A",
        role="unit_officer",
        scope_id="ban-dan-toc",
        stage_from="new",
        stage_to="in_bloc",
        reason="Đã bổ sung",
        on_behalf_of="ban-dan-toc",
        attachments=(build_document("submission_letter"),),
        facts={"number": str(number)},
        state_sum="a" * 64,
    )


def build_chain(length: int) -> list[SealedEntry]:
    hashed: list[SealedEntry] = []
    previous = GENESIS_HASH
    for place in range(1, length + 1):
        line = with_personal_data_hash(build_entry(place), "5a17")
        hashed.append(SealedEntry(place, previous, compute_entry_hash(previous, place, line), line))
        previous = hashed[-1].hash
    return hashed


def find_broken_sequence(links: list[SealedEntry]) -> int | None:
    broken_link = find_first_broken_link(CHAIN, links)
    return None if broken_link is None else broken_link.sequence


def test_an_untouched_chain_holds():
    assert find_broken_sequence([]) is None
    assert find_broken_sequence(build_chain(length=5)) is None


def empty_entry(hashed: SealedEntry) -> SealedEntry:
    entry = replace(hashed.entry, salt="", account_name="", reason="", facts={}, attachments=())
    return replace(hashed, entry=entry)


def test_personal_data_can_be_erased_and_the_chain_verifies_if_an_act_records_it():
    links = build_chain(length=3)
    last = with_personal_data_hash(replace(build_entry(number=4), tag=DOSSIER_DESTROYED_TAG), "0f")
    act = SealedEntry(
        sequence=4,
        previous_hash=links[-1].hash,
        hash=compute_entry_hash(links[-1].hash, sequence=4, entry=last),
        entry=last,
    )
    assert find_broken_sequence([*map(empty_entry, links), act]) is None
    assert find_broken_sequence([*links[:1], *map(empty_entry, links[1:])]) == 2
    assert find_broken_sequence([*links, empty_entry(act)]) is None
    half = replace(empty_entry(links[1]), entry=replace(links[1].entry, salt=""))
    assert find_broken_sequence([links[0], half, links[2], act]) == 2


CHANGED: dict[str, Callable[[Entry], Entry]] = {
    "chain": lambda old: replace(old, chain="nomination:n2"),
    "key": lambda old: replace(old, key=old.key + "x"),
    "tag": lambda old: replace(old, tag="unit:nomination:withdrawn"),
    "at": lambda old: replace(old, at=old.at + timedelta(microseconds=1)),
    "account_id": lambda old: replace(old, account_id="so-y-te"),
    "account_name": lambda old: replace(old, account_name="Nguyễn Văn B"),
    "role": lambda old: replace(old, role="standing_officer"),
    "scope_id": lambda old: replace(old, scope_id="so-y-te"),
    "stage_from": lambda old: replace(old, stage_from="returned"),
    "stage_to": lambda old: replace(old, stage_to="awarded"),
    "reason": lambda old: replace(old, reason=""),
    "on_behalf_of": lambda old: replace(old, on_behalf_of=""),
    "attachments": lambda old: replace(old, attachments=(replace(old.attachments[0], sha256="b" * 64),)),
    "facts": lambda old: replace(old, facts=old.facts | {"more": ""}),
    "state_sum": lambda old: replace(old, state_sum=""),
    "salt": lambda old: replace(old, salt="00"),
    "told_sum": lambda old: replace(old, told_sum="0" * 64),
}


def test_every_field_of_an_entry_is_tried_below():
    assert set(CHANGED) == {field.name for field in fields(Entry)}


@pytest.mark.parametrize("field", CHANGED)
@pytest.mark.parametrize("place", [1, 3, 5])
def test_a_change_of_any_field_is_found_at_its_place(field, place):
    links = build_chain(length=5)
    old = links[place - 1].entry
    forged = CHANGED[field](old)
    links[place - 1] = replace(links[place - 1], entry=forged)
    assert find_broken_sequence(links) == place


@pytest.mark.parametrize("field", [field for field in CHANGED if field != "told_sum"])
def test_a_forger_who_seals_the_changed_entry_again_is_found_at_the_next(field):
    links = build_chain(length=5)
    old = links[1]
    changed = CHANGED[field](old.entry)
    forged = with_personal_data_hash(changed, changed.salt)
    links[1] = SealedEntry(
        sequence=2,
        previous_hash=old.previous_hash,
        hash=compute_entry_hash(old.previous_hash, sequence=2, entry=forged),
        entry=forged,
    )
    assert find_broken_sequence(links) == (2 if field == "chain" else 3)


@given(st.integers(2, 8), st.data())
def test_an_entry_taken_out_shows_at_the_gap(length, data):
    links = build_chain(length)
    place = data.draw(st.integers(1, length - 1))
    del links[place - 1]
    assert find_broken_sequence(links) == place


@given(st.integers(2, 8), st.data())
def test_two_entries_swapped_show_at_the_first_of_them(length, data):
    links = build_chain(length)
    first_index, second_index = sorted(
        data.draw(st.lists(st.integers(0, length - 1), min_size=2, max_size=2, unique=True))
    )
    links[first_index], links[second_index] = links[second_index], links[first_index]
    assert find_broken_sequence(links) == first_index + 1


def test_two_entries_swapped_and_renumbered_show_too():
    links = build_chain(length=4)
    links[1], links[2] = replace(links[2], sequence=2), replace(links[1], sequence=3)
    assert find_broken_sequence(links) == 2


def test_a_whole_chain_cannot_be_passed_off_as_anothers():
    broken_link = find_first_broken_link("nomination:n9", build_chain(length=3))
    assert broken_link is not None
    assert (broken_link.sequence, broken_link.fault) == (1, f"it belongs to {CHAIN}")


def test_the_same_instant_in_another_zone_hashes_the_same():
    here = build_entry(number=1)
    there = replace(here, at=here.at.astimezone(timezone(timedelta(hours=7))))
    assert compute_entry_hash(GENESIS_HASH, sequence=1, entry=here) == compute_entry_hash(
        GENESIS_HASH, sequence=1, entry=there
    )


def test_a_time_without_a_zone_is_not_hashed():
    with pytest.raises(ValueError, match="no zone"):
        compute_entry_hash(GENESIS_HASH, sequence=1, entry=replace(build_entry(number=1), at=datetime(2023, 12, 27)))  # noqa: DTZ001


def test_fields_cannot_be_shifted_into_one_another():
    entry = replace(build_entry(number=1), account_id="ab", account_name="c")
    shifted_entry = replace(build_entry(number=1), account_id="a", account_name="bc")
    assert compute_entry_hash(GENESIS_HASH, sequence=1, entry=entry) != compute_entry_hash(
        GENESIS_HASH, sequence=1, entry=shifted_entry
    )


@pytest.mark.parametrize(
    ("forged", "fault"),
    [
        ({"sequence": 7}, "entry 2 is missing; found 7"),
        ({"previous_hash": "0" * 64}, "it does not follow the entry before it"),
        ({"hash": "f" * 64}, "its content was changed after it was written"),
    ],
    ids=["place", "link", "seal"],
)
def test_the_hash_itself_cannot_be_touched_and_the_error_is_named(forged, fault):
    links = build_chain(length=3)
    links[1] = replace(links[1], **forged)
    broken_link = find_first_broken_link(CHAIN, links)
    assert broken_link is not None
    assert (broken_link.sequence, broken_link.fault) == (2, fault)


def test_the_place_is_part_of_the_seal():
    assert compute_entry_hash(GENESIS_HASH, sequence=1, entry=build_entry(number=1)) != compute_entry_hash(
        GENESIS_HASH, sequence=2, entry=build_entry(number=1)
    )


def test_an_entry_from_before_content_hashes_keeps_its_chain_hash():
    assert compute_entry_hash(GENESIS_HASH, sequence=1, entry=replace(build_entry(number=1), state_sum="")) == (
        "3b25fbe8df160039ff606b98118da87ba3ecad300e098f1850abd38bcdbd6400"
    )
