"""Labels of nominations that tell namesakes apart by their records."""

from collections.abc import Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.namesakes import group_namesakes, tell_namesakes_apart

_SUBJECT_ID = NominationRow.state["subject_id"].as_string()
_POST = NominationRow.state["particulars", "post"].as_string()


def read_nominee_labels(session: Session, labels: Mapping[str, str]) -> dict[str, str]:
    """Add workplace, post, year of birth or staff number where two nominees have the same label.

    ``labels`` is keyed by nomination id. The labels of two nominations of the same nominee are left unchanged. No
    query runs if all labels differ.
    """
    alike = [id_ for ids in group_namesakes(labels) for id_ in ids]
    if not alike:
        return dict(labels)
    record = SubjectRow
    query = select(NominationRow.id, record.id, record.workplace, _POST, record.birth, record.staff_number)
    rows = session.execute(query.join(record, record.id == _SUBJECT_ID).where(NominationRow.id.in_(alike))).all()
    keys = {id_: f"{subject_id} {labels[id_]}" for id_, subject_id, *_ in rows}
    details = {keys[id_]: (place, post or "", birth[:4], number) for id_, _, place, post, birth, number in rows}
    distinct = tell_namesakes_apart({key: labels[id_] for id_, key in keys.items()}, details)
    return {**labels, **{id_: distinct[key] for id_, key in keys.items()}}
