"""The details with which a new proposal starts, for a nominee who is already on record."""

from collections.abc import Sequence

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import describe_record
from suyton.services.visibility import may_read_nomination


def map_default_details(
    database: Database, visibility: Visibility, records: Sequence[Subject]
) -> dict[str, dict[str, str]]:
    """Map each record's id to what a new proposal would repeat, by the field's name in the form and the template.

    They are those of the latest readable nomination. If that has a workplace, it is taken from the record, where it
    can be corrected.
    """
    details_by_record_id = {}
    for record, cases in zip(records, database.subject_records.list_nominations(records), strict=True):
        details = {"address": record.workplace}
        if readable_cases := [case for case in cases if may_read_nomination(visibility, case)]:
            latest_case = readable_cases[-1]
            details |= {
                "address": record.workplace if latest_case.particulars.address else "",
                "honorific": latest_case.particulars.honorific or "",
                "post": latest_case.particulars.post,
                "nationality": latest_case.particulars.nationality,
                "occupation": next((case.occupation for case in reversed(readable_cases) if case.occupation), ""),
            }
        details_by_record_id[record.id] = details
    return details_by_record_id


def describe_namesakes(database: Database, visibility: Visibility, records: Sequence[Subject]) -> dict[str, str]:
    """Map each record's id to a description that tells it from a namesake's, with the latest readable post."""
    if not records:
        return {}
    details_by_record_id = map_default_details(database, visibility, records)
    return {
        record.id: describe_record(record, job_title=details_by_record_id[record.id].get("post", ""))
        for record in records
    }
