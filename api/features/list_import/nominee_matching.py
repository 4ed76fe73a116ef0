"""Matches the rows of a spreadsheet of proposals to nominees' records, and asks the user about namesakes."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

from api.features.list_import.context import ImportContext
from api.features.list_import.import_plan import NEW, AmbiguousName
from api.services.nominee_matching import NomineeFinder, NomineeMatch, SubmittedNominee, is_described_differently
from suyton.domain.name_matching import canonicalize_name, is_same_name
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import describe_record, format_birth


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

        finder.load_records(rows)
        matches = list(map(finder.find, rows))
        self._details: defaultdict[str, list[Particulars]] = defaultdict(list)
        """The details with which each record was nominated, the latest last."""
        if record_ids := {record.id for match in matches for record in match.matches}:
            for case in ctx.database.case_queries.list_subject_nominations(finder.unit_id, record_ids):
                self._details[case.subject_id].append(case.particulars)

        claimants_by_record_id: defaultdict[str, list[Candidature]] = defaultdict(list)
        for row, match in zip(rows, matches, strict=True):
            if record := self._find_certain_record(row, match):
                claimants_by_record_id[record.id].append(match.as_new)
        self._contested_ids = {
            record_id for record_id, claimants in claimants_by_record_id.items() if _are_different_people(claimants)
        }
        self._matched_record_ids = claimants_by_record_id.keys() - self._contested_ids
        """The records that some row is known to mean."""

    def match_row(self, row: SubmittedNominee) -> Candidature | None:
        """Return the row's candidature, linked to an existing or new record; None until the user says who is meant."""
        match = self._finder.find(row)
        record = self._find_certain_record(row, match)
        is_certain = record is not None and record.id not in self._contested_ids
        candidature = match.use_record(record) if record and is_certain else self._ask_about_namesakes(match)
        if candidature and candidature.subject_id and not candidature.is_other_unit_itself:
            self._finder.remember(candidature)
            self._matched_record_ids.add(candidature.subject_id)
            self._details[candidature.subject_id].append(candidature.particulars)
        return candidature

    def _find_certain_record(self, row: SubmittedNominee, match: NomineeMatch) -> Subject | None:
        """Find the record that certainly is the row's nominee, also comparing posts; None if there is doubt."""
        nominee = match.as_new
        for record in (*match.matches, *match.namesakes):
            if record.id == row.record_id and is_same_name(record.name, nominee.subject_name):
                return record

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

    def _ask_about_namesakes(self, match: NomineeMatch) -> Candidature | None:
        """Ask the user whether the row is about each namesake in turn, skipping those that other rows matched."""
        nominee = match.as_new
        description = _join_with_commas(
            nominee.subject_name,
            format_birth(nominee.birth),
            nominee.staff_number,
            nominee.particulars.post,
            nominee.particulars.address,
        )
        if description in self._chosen_records:
            return match.use_record(self._chosen_records[description])

        unlisted_records = [record for record in match.matches if record.id not in self._matched_record_ids]
        for number, record in enumerate(unlisted_records, 1):
            question_text = description if number == 1 else f"{description} ({number})"
            answer = self._answers.get(question_text, "")
            if answer not in {record.id, NEW}:
                answer = ""
            posts = self._list_posts(record)
            record_description = describe_record(record, job_title=posts[-1] if posts else "")
            self.questions[question_text] = AmbiguousName(
                name=question_text, code=record.id, existing_name=record_description, answer=answer, is_nominee=True
            )
            if not answer:
                return None
            if answer == record.id:
                return match.use_record(self._chosen_records.setdefault(description, record))
        return nominee


def _are_different_people(rows: Collection[Candidature]) -> bool:
    birth_years = {row.birth[:4] for row in rows if row.birth}
    birthdays = {row.birth for row in rows if "-" in row.birth}
    staff_numbers = {row.staff_number for row in rows if row.staff_number}
    return max(map(len, (birth_years, birthdays, staff_numbers))) > 1


def _join_with_commas(*texts: str) -> str:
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
