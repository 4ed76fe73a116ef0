"""Tells nominees of the same name apart by workplace, birth and post, within a list and from those on record."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from api.services.imports.context import ImportContext
from api.services.imports.import_steps import NEW, AmbiguousName
from suyton.adapters.spreadsheets.choice_lists import ListEntry
from suyton.domain.names import canonicalize_name, is_same_name, strip_namesake_suffix
from suyton.domain.nomination.particulars import Particulars
from suyton.domain.record.fact_acts import Subject
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS

_YEAR = re.compile(r"\b(?:19|20)\d\d\b")
_STATED_BIRTH_YEAR = re.compile(r"(?i)\b(?:sn|sinh|sinh năm)\W*((?:19|20)\d\d)\b")


def distinguish_namesakes(rows: Sequence[ListEntry]) -> Iterator[ListEntry]:
    """Add to a repeated name what tells its rows apart, such as the hospital to “Khoa Dược”.

    Birth, and then post, are added only where the rows are otherwise still alike.
    """
    details: list[list[str]] = [[] for _ in rows]
    for read_detail in (_get_workplace, _read_birth_year, _read_birth_date, _get_post):
        keys = [
            tuple(map(canonicalize_name, (row.values["subject_name"], *own)))
            for row, own in zip(rows, details, strict=True)
        ]
        seen: dict[tuple[str, ...], set[str]] = {key: set() for key in keys}
        for key, detail in zip(keys, map(read_detail, rows), strict=True):
            seen[key].add(canonicalize_name(detail))
        for key, detail, own in zip(keys, map(read_detail, rows), details, strict=True):
            if detail and key[0] and len(seen[key] - {""}) > 1:
                own.append(detail)
    for row, own in zip(rows, details, strict=True):
        yield _append_detail_to_nominee_name(row, ", ".join(own)) if own else row


def _get_workplace(row: ListEntry) -> str:
    return row.values["address"]


def _get_post(row: ListEntry) -> str:
    return row.values.get("post", "")


def _find_year(text: str) -> str:
    return found[0] if (found := _YEAR.search(text)) else ""


def _read_birth_year(row: ListEntry) -> str:
    return _find_year(row.values.get("birth", ""))


def _read_birth_date(row: ListEntry) -> str:
    """Return the date of birth in one spelling, or "" unless the row gives day, month and year."""
    numbers = re.findall(r"\d+", row.values.get("birth", ""))
    return "/".join(number.lstrip("0") for number in numbers) if len(numbers) == 3 else ""


def _read_birth_year_missing_from_name(row: ListEntry) -> str:
    return "" if _find_year(row.values["subject_name"]) else _read_birth_year(row)


def _append_detail_to_nominee_name(row: ListEntry, detail: str) -> ListEntry:
    name, suffix = row.values["subject_name"], " ".join(re.sub("[()]", "", detail).split())
    changed = {"subject_name": f"{name} ({suffix})"}
    if row.values["subject_kind"] not in NON_UNIT_SUBJECT_KINDS:  # papers print its name in full
        changed = {"subject_name": f"{name}, {detail}", "address": ""}
    return replace(row, values={**row.values, **changed})


def _join_nonempty_with_commas(*texts: str) -> str:
    return " ".join(", ".join(filter(None, texts)).split())


def _list_name_variants(row: ListEntry) -> list[ListEntry]:
    """List copies of a row with birth year, workplace or post added to the nominee's name, then the unchanged row."""
    post, address = row.values.get("post", ""), row.values["address"]
    year = _read_birth_year_missing_from_name(row)
    details = dict.fromkeys(filter(None, (year, address, post, _join_nonempty_with_commas(post, address))))
    return [*(_append_detail_to_nominee_name(row, detail) for detail in details), row]


def _differs_from_record(row: ListEntry, known: Particulars) -> bool:
    """Compare a row with a nominee on record; a post with an empty address cell means the proposing unit."""
    post, address = row.values.get("post", ""), row.values["address"]
    year, stated = _read_birth_year(row), _STATED_BIRTH_YEAR.search(f"{known.post} {known.address}")
    if year and stated and year != stated[1]:
        return True
    if post and known.post and not is_same_name(post, known.post):
        return True
    gives_workplace = address or (post and "address" not in row.lacking)
    return bool(gives_workplace) and not is_same_name(address, known.address)


class RecordMatcher:
    """Matches rows to a unit's records, and asks where the name is the same but the nominee may not be."""

    def __init__(self, ctx: ImportContext, unit_id: str, rows: Sequence[ListEntry], answers: Mapping[str, str]) -> None:
        self.questions: dict[str, AmbiguousName] = {}
        self._answers = answers
        subjects = ctx.database.subject_records.subjects_of(unit_id) if rows else ()
        self._records = {canonicalize_name(one.name): one for one in reversed(subjects) if one.id != unit_id}
        listed = {canonicalize_name(row.values["subject_name"]) for row in rows}
        self._unlisted: dict[str, list[Subject]] = {}
        for name, record in self._records.items():
            if name not in listed and record.kind in NON_UNIT_SUBJECT_KINDS:
                self._unlisted.setdefault(canonicalize_name(strip_namesake_suffix(record.name)), []).append(record)
        named = [self._find_subject_by_row_name(variant) for row in rows for variant in _list_name_variants(row)]
        named += map(self._find_possible_namesake, rows)
        self._particulars: dict[str, list[Particulars]] = {record.id: [] for record in named if record}
        for case in ctx.database.records.list_subject_nominations(unit_id, list(self._particulars)) if rows else ():
            self._particulars[case.subject_id].append(case.particulars)

    def _find_subject_by_row_name(self, row: ListEntry) -> Subject | None:
        return self._records.get(canonicalize_name(row.values["subject_name"]))

    def _find_possible_namesake(self, row: ListEntry) -> Subject | None:
        """Find a record of the same name with a birth year or no suffix, which no row names exactly."""
        name = row.values["subject_name"]
        records = self._unlisted.get(canonicalize_name(strip_namesake_suffix(name)), ())
        likely = (one for one in records if _find_year(one.name) or one.name == strip_namesake_suffix(one.name))
        year = _read_birth_year(row) or _find_year(name)
        return min(likely, key=lambda one: (_find_year(one.name) != year, _find_year(one.name)), default=None)

    def match_row_to_known_nominee(self, row: ListEntry) -> ListEntry | None:
        """Return the row under the name of its existing or new record; None while the user has to answer."""
        variants = _list_name_variants(row)
        on_record = [(variant, record) for variant in variants if (record := self._find_subject_by_row_name(variant))]
        on_record = [pair for pair in on_record if _find_year(pair[1].name)] or on_record
        for variant, record in on_record:
            known = self._particulars[record.id]
            if not (known and all(_differs_from_record(variant, one) for one in known)):
                return variant
        if not on_record:
            return self._match_row_to_possible_namesake(row)
        same, record = on_record[0]
        answer = self._ask_if_same_nominee(row, record)
        if answer == NEW:
            unused = (variant for variant in variants if not self._find_subject_by_row_name(variant))
            return next(unused, None) or replace(row, faults=[row.build_cell_error("subject_name", "fault.namesake")])
        return same if answer else None

    def _match_row_to_possible_namesake(self, row: ListEntry) -> ListEntry | None:
        record, name = self._find_possible_namesake(row), row.values["subject_name"]
        if not record or row.values["subject_kind"] != record.kind:
            return row
        answer = self._ask_if_same_nominee(row, record)
        if answer == NEW:
            return _list_name_variants(row)[0] if name == strip_namesake_suffix(name) else row
        return replace(row, values={**row.values, "subject_name": record.name}) if answer else None

    def _ask_if_same_nominee(self, row: ListEntry, record: Subject) -> str:
        """Add the question whether a row is the nominee on record, and return the user's answer or ""."""
        text = _join_nonempty_with_commas(
            row.values["subject_name"], _read_birth_year_missing_from_name(row), _get_post(row), _get_workplace(row)
        )
        given, latest = self._answers.get(text, ""), (self._particulars[record.id] or [Particulars()])[-1]
        answer = given if given in {record.id, NEW} else ""
        known = _join_nonempty_with_commas(record.name, latest.post, latest.address)
        self.questions[text] = AmbiguousName(text, record.id, known, answer, is_nominee=True)
        return answer
