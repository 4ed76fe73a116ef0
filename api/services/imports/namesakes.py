"""Tells nominees of the same name apart by workplace and post, within a list and from those on record."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from api.services.imports.context import ImportContext
from api.services.imports.import_steps import NEW, AmbiguousName
from suyton.adapters.spreadsheets.choice_lists import ListEntry
from suyton.domain.names import canonicalize_name, is_same_name
from suyton.domain.nomination.particulars import Particulars
from suyton.domain.record.fact_acts import Subject
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS


def distinguish_namesakes(rows: Sequence[ListEntry]) -> Iterator[ListEntry]:
    """Add the workplace to a name that occurs at several, such as “Khoa Dược” in two hospitals."""
    workplaces: dict[str, set[str]] = {}
    for row in rows:
        if address := row.values["address"]:
            name = canonicalize_name(row.values["subject_name"])
            workplaces.setdefault(name, set()).add(canonicalize_name(address))
    for row in rows:
        name, address = row.values["subject_name"], row.values["address"]
        is_shared = address and name and len(workplaces[canonicalize_name(name)]) > 1
        yield _append_detail_to_nominee_name(row, address) if is_shared else row


def _append_detail_to_nominee_name(row: ListEntry, detail: str) -> ListEntry:
    name, suffix = row.values["subject_name"], " ".join(re.sub("[()]", "", detail).split())
    changed = {"subject_name": f"{name} ({suffix})"}
    if row.values["subject_kind"] not in NON_UNIT_SUBJECT_KINDS:  # papers print its name in full
        changed = {"subject_name": f"{name}, {detail}", "address": ""}
    return replace(row, values={**row.values, **changed})


def _join_nonempty_with_commas(*texts: str) -> str:
    return " ".join(", ".join(filter(None, texts)).split())


def _list_name_variants(row: ListEntry) -> list[ListEntry]:
    """List copies of a row with workplace or post added to the nominee's name, then the unchanged row."""
    post, address = row.values.get("post", ""), row.values["address"]
    details = dict.fromkeys(filter(None, (address, post, _join_nonempty_with_commas(post, address))))
    return [*(_append_detail_to_nominee_name(row, detail) for detail in details), row]


def _differs_in_post_or_workplace(row: ListEntry, known: Particulars) -> bool:
    """Compare a row with a nominee on record; a post with an empty address cell means the proposing unit."""
    post, address = row.values.get("post", ""), row.values["address"]
    if post and known.post and not is_same_name(post, known.post):
        return True
    gives_workplace = address or (post and "address" not in row.lacking)
    return bool(gives_workplace) and not is_same_name(address, known.address)


class RecordMatcher:
    """Matches rows to a unit's records, and asks where the name is the same but the post or workplace is not."""

    def __init__(self, ctx: ImportContext, unit_id: str, rows: Sequence[ListEntry], answers: Mapping[str, str]) -> None:
        self.questions: dict[str, AmbiguousName] = {}
        self._answers = answers
        subjects = ctx.database.subject_records.subjects_of(unit_id) if rows else ()
        self._records = {canonicalize_name(one.name): one for one in reversed(subjects) if one.id != unit_id}
        named = (self._find_subject_by_row_name(variant) for row in rows for variant in _list_name_variants(row))
        self._particulars: dict[str, list[Particulars]] = {record.id: [] for record in named if record}
        for case in ctx.database.records.list_subject_nominations(unit_id, list(self._particulars)) if rows else ():
            self._particulars[case.subject_id].append(case.particulars)

    def _find_subject_by_row_name(self, row: ListEntry) -> Subject | None:
        return self._records.get(canonicalize_name(row.values["subject_name"]))

    def match_row_to_known_nominee(self, row: ListEntry) -> ListEntry | None:
        """Return the row under the name of its existing or new record; None while the user has to answer."""
        variants = _list_name_variants(row)
        on_record = [(variant, record) for variant in variants if (record := self._find_subject_by_row_name(variant))]
        for variant, record in on_record:
            known = self._particulars[record.id]
            if not (known and all(_differs_in_post_or_workplace(variant, one) for one in known)):
                return variant
        if not on_record:
            return row
        same, record = on_record[0]
        answer = self._ask_if_same_nominee(row, record)
        if answer == NEW:
            unused = (variant for variant in variants if not self._find_subject_by_row_name(variant))
            return next(unused, None) or replace(row, faults=[row.build_cell_error("subject_name", "fault.namesake")])
        return same if answer else None

    def _ask_if_same_nominee(self, row: ListEntry, record: Subject) -> str:
        """Add the question whether a row is the nominee on record, and return the user's answer or ""."""
        text = _join_nonempty_with_commas(row.values["subject_name"], row.values.get("post", ""), row.values["address"])
        given, latest = self._answers.get(text, ""), self._particulars[record.id][-1]
        answer = given if given in {record.id, NEW} else ""
        known = _join_nonempty_with_commas(record.name, latest.post, latest.address)
        self.questions[text] = AmbiguousName(text, record.id, known, answer, is_nominee=True)
        return answer
