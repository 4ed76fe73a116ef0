"""Matches the rows of a spreadsheet of proposals to nominees' records, and asks the user about namesakes."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from suyton.domain.name_matching import canonicalize_name, is_same_name
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import build_plain_name_key, contradicts_record, describe_record, format_birth
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS
from suyton.imports.context import ImportContext
from suyton.imports.plan import NEW, AmbiguousName
from suyton.services.nominee_matching import NomineeFinder, NomineeMatch, SubmittedNominee, is_described_differently


class RowMatcher:
    """Matches rows to records in order. Unless they name one, rows that differ in workplace or post are two nominees."""

    def __init__(
        self, ctx: ImportContext, finder: NomineeFinder, rows: Collection[SubmittedNominee], answers: Mapping[str, str]
    ) -> None:
        self.questions: dict[str, AmbiguousName] = {}
        self._finder = finder
        self._answers = answers
        self._chosen_records: dict[str, Subject] = {}
        """The records that the user chose, by the description of the rows."""

        rows_without_headings = [_drop_workplace(row) for row in rows if row.has_workplace_from_heading]
        finder.load_records([*rows, *rows_without_headings])
        matches = list(map(finder.find, rows))

        self._records_by_plain_name: defaultdict[str, list[Subject]] = defaultdict(list)
        self._records_by_birth_date: defaultdict[str, list[Subject]] = defaultdict(list)
        for unit_record in ctx.database.subject_records.subjects_of(finder.unit_id):
            self._records_by_plain_name[build_plain_name_key(unit_record.name)].append(unit_record)
            if "-" in unit_record.birth:  # Many colleagues share a year alone.
                self._records_by_birth_date[unit_record.birth].append(unit_record)

        record_ids = {row.record_id for row in rows if row.record_id}
        for match in (*matches, *map(finder.find, rows_without_headings)):
            record_ids.update(record.id for record in (*match.matches, *self._list_similar_records(match)))
        self._cases: defaultdict[str, list[Nomination]] = defaultdict(list)
        self._details: defaultdict[str, list[Particulars]] = defaultdict(list)
        """The details with which each record was nominated, the latest last."""
        if record_ids:
            for case in ctx.database.case_queries.list_subject_nominations(finder.unit_id, record_ids):
                self._cases[case.subject_id].append(case)
                self._details[case.subject_id].append(case.particulars)

        claimants_by_record_id: defaultdict[str, list[SubmittedNominee]] = defaultdict(list)
        for row, match in zip(rows, matches, strict=True):
            if record := _find_record_by_code(row, match) or self._find_certain_record(match):
                claimants_by_record_id[record.id].append(row)
        self._contested_ids = {
            record_id for record_id, claimants in claimants_by_record_id.items() if _are_different_people(claimants)
        }
        self._matched_record_ids = claimants_by_record_id.keys() - self._contested_ids
        """The records that some row is known to mean."""

        self._records_without_workplace = self._find_records_without_workplace(rows)
        self._matched_record_ids.update(record.id for record in self._records_without_workplace.values())

    def _find_records_without_workplace(self, rows: Collection[SubmittedNominee]) -> dict[str, Subject]:
        """Find, by the rows' description, those whom the list has already nominated without their heading's workplace.

        Up to 1.7.0, an import took no workplace from a heading.
        """
        descriptions_without_heading = {
            _describe_nominee(row.candidature) for row in rows if not row.has_workplace_from_heading
        }
        records_by_description = {}
        for row in rows:
            if not row.has_workplace_from_heading:
                continue
            row_without_workplace = _drop_workplace(row)
            if _describe_nominee(row_without_workplace.candidature) in descriptions_without_heading:
                continue
            if not self._find_nominated_record(row) and (record := self._find_nominated_record(row_without_workplace)):
                records_by_description[_describe_nominee(row.candidature)] = record
        return records_by_description

    def _find_nominated_record(self, row: SubmittedNominee) -> Subject | None:
        """Find a matching record that has a nomination with the row's award, year, post and workplace."""
        row_key = _build_proposal_key(row.candidature)
        for record in self._finder.find(row).matches:
            if row_key in map(_build_proposal_key, self._cases[record.id]):
                return record
        return None

    def match_row(self, row: SubmittedNominee) -> Candidature | None:
        """Return the row's candidature, linked to an existing or new record; None until the user says who is meant."""
        candidature = self._identify_nominee(row)
        if candidature and candidature.subject_id and not candidature.is_other_unit_itself:
            self._finder.remember(candidature)
            self._matched_record_ids.add(candidature.subject_id)
            self._details[candidature.subject_id].append(candidature.particulars)
        return candidature

    def _identify_nominee(self, row: SubmittedNominee) -> Candidature | None:
        if record := self._records_without_workplace.get(_describe_nominee(row.candidature)):
            candidature = self._finder.find(_drop_workplace(row)).use_record(record)
            return replace(candidature, particulars=row.candidature.particulars)

        match = self._finder.find(row)
        record_by_code = _find_record_by_code(row, match)
        is_code_in_doubt = record_by_code is not None and _contradicts(match.as_new, record_by_code)
        for record in (None if is_code_in_doubt else record_by_code, self._find_certain_record(match)):
            if record and record.id not in self._contested_ids:
                return match.use_record(record)
        return self._ask_about_namesakes(match, record_by_code)

    def _find_certain_record(self, match: NomineeMatch) -> Subject | None:
        """Find the record that certainly is the row's nominee, also comparing posts; None if there is doubt."""
        nominee = match.as_new
        records_with_same_post = [
            record
            for record in match.matches
            if is_same_name(record.workplace, nominee.workplace)
            and is_same_name(record.name, nominee.subject_name)
            and any(is_same_name(post, nominee.particulars.post) for post in self._list_posts(record))
        ]
        if len(records_with_same_post) == 1:
            return records_with_same_post[0]
        if match.is_in_doubt or not match.matches:
            return None

        record = match.matches[0]
        return None if is_described_differently(nominee, record, self._details[record.id]) else record

    def _list_posts(self, record: Subject) -> list[str]:
        return [details.post for details in self._details[record.id] if details.post]

    def _list_similar_records(self, match: NomineeMatch) -> list[Subject]:
        """List the unit's records that have the nominee's date of birth, or their name apart from its diacritics."""
        named_alike = self._records_by_plain_name.get(build_plain_name_key(match.as_new.subject_name), [])
        return [*named_alike, *self._records_by_birth_date.get(match.as_new.birth, [])]

    def _list_records_that_may_be_corrected(self, match: NomineeMatch) -> list[Subject]:
        """List the records whose nomination this row may repeat, with a corrected name, birth or workplace."""
        nominee = match.as_new
        if not nominee.subject_name or nominee.home_unit_id:
            return []

        build_key = _build_job_key if nominee.subject_kind in NON_UNIT_SUBJECT_KINDS else _build_award_key
        return [
            record
            for record in self._list_similar_records(match)
            if record.kind is nominee.subject_kind and build_key(nominee) in map(build_key, self._cases[record.id])
        ]

    def _ask_about_namesakes(self, match: NomineeMatch, record_by_code: Subject | None) -> Candidature | None:
        """Ask whether the row is about the record of its code, and then each namesake that no other row matched."""
        nominee = match.as_new
        description = _describe_nominee(nominee)
        if description in self._chosen_records:
            return match.use_record(self._chosen_records[description])

        possible_records = (*match.matches, *self._list_records_that_may_be_corrected(match))
        unlisted_records = [record for record in possible_records if record.id not in self._matched_record_ids]
        records = dict.fromkeys(filter(None, (record_by_code, *unlisted_records)))
        for number, record in enumerate(records, 1):
            question_text = description if number == 1 else f"{description} ({number})"
            answer = self._answers.get(question_text, "")
            if answer not in {record.id, NEW}:
                answer = ""
            # The post on record, and not that of an earlier row, which may be the one in question.
            posts = [case.particulars.post for case in self._cases[record.id] if case.particulars.post]
            posts = posts or self._list_posts(record)
            record_description = describe_record(record, job_title=posts[-1] if posts else "")
            self.questions[question_text] = AmbiguousName(
                name=question_text, code=record.id, existing_name=record_description, answer=answer, is_nominee=True
            )
            if not answer:
                return None
            if answer == record.id:
                return match.use_record(self._chosen_records.setdefault(description, record))
        return nominee


def _find_record_by_code(row: SubmittedNominee, match: NomineeMatch) -> Subject | None:
    for record in (*match.matches, *match.namesakes):
        if record.id == row.record_id and is_same_name(record.name, match.as_new.subject_name):
            return record
    return None


def _are_different_people(rows: Collection[SubmittedNominee]) -> bool:
    """Return whether rows that match one record contradict each other. A copied row keeps its record code."""
    nominees = [row.candidature for row in rows]
    details: list[Iterable[str]] = [
        (nominee.birth[:4] for nominee in nominees),
        (nominee.birth for nominee in nominees if "-" in nominee.birth),
        (nominee.staff_number for nominee in nominees),
    ]
    if any(row.record_id for row in rows):
        details.append(canonicalize_name(nominee.particulars.post) for nominee in nominees)
        details.append(canonicalize_name(nominee.workplace or nominee.unit_id) for nominee in nominees)
    return any(len(set(values) - {""}) > 1 for values in details)


def _drop_workplace(row: SubmittedNominee) -> SubmittedNominee:
    particulars = replace(row.candidature.particulars, address="")
    return replace(row, candidature=replace(row.candidature, workplace="", particulars=particulars))


def _contradicts(nominee: Candidature, record: Subject) -> bool:
    return contradicts_record(record, birth=nominee.birth, staff_number=nominee.staff_number)


def _build_award_key(proposal: Candidature | Nomination) -> tuple[object, ...]:
    return proposal.award_id, proposal.year, proposal.kind


def _build_job_key(proposal: Candidature | Nomination) -> tuple[object, ...]:
    return canonicalize_name(proposal.particulars.post), canonicalize_name(proposal.particulars.address)


def _build_proposal_key(proposal: Candidature | Nomination) -> tuple[object, ...]:
    return *_build_award_key(proposal), *_build_job_key(proposal)


def _describe_nominee(nominee: Candidature) -> str:
    texts = (
        nominee.subject_name,
        format_birth(nominee.birth),
        nominee.staff_number,
        nominee.particulars.post,
        nominee.particulars.address,
    )
    return " ".join(", ".join(filter(None, texts)).split())


def label_nominees(candidatures: Sequence[Candidature]) -> dict[str, str]:
    """Label nominees by their record's id: the name, and for namesakes the first detail that tells them apart."""
    namesakes_by_name: defaultdict[str, dict[str, Candidature]] = defaultdict(dict)
    for candidature in candidatures:
        namesakes_by_name[canonicalize_name(candidature.subject_name)][candidature.subject_id] = candidature

    labels = {}
    for namesakes in namesakes_by_name.values():
        details_by_record_id = {
            record_id: (
                nominee.particulars.address,
                format_birth(nominee.birth),
                nominee.staff_number,
                nominee.particulars.post,
            )
            for record_id, nominee in namesakes.items()
        }
        for record_id, nominee in namesakes.items():
            details = _list_distinguishing_details(record_id, details_by_record_id)
            labels[record_id] = f"{nominee.subject_name} ({', '.join(details)})" if details else nominee.subject_name
    return labels


def _list_distinguishing_details(record_id: str, details_by_record_id: Mapping[str, Sequence[str]]) -> list[str]:
    """List each of a nominee's details that rules out a namesake whom the earlier details did not."""
    rival_ids = details_by_record_id.keys() - {record_id}
    distinguishing_details = []
    for position, detail in enumerate(details_by_record_id[record_id]):
        remaining_ids = {rival_id for rival_id in rival_ids if details_by_record_id[rival_id][position] == detail}
        if detail and len(remaining_ids) < len(rival_ids):
            distinguishing_details.append(detail)
        rival_ids = remaining_ids
    return distinguishing_details
