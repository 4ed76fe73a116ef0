"""Acts on the records of nominees."""

from contextlib import suppress

from suyton.adapters.persistence.records.subject_records import SqlSubjectRecords
from suyton.domain.audit import Receipt
from suyton.domain.errors import BirthsDiffer, NotAuthorised
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.record import requests
from suyton.domain.record.linking import RecordDetails, merge_stated_details
from suyton.domain.roles_and_permissions import Actor
from suyton.services.acts.caller_key_and_province import get_actor_key_and_time
from suyton.services.idempotent_ids import derive_fact_id, derive_id_from_key


def perform_record_act(records: SqlSubjectRecords, record_id: str, key: str, request: requests.OnRecord) -> Receipt:
    actor, act_id, now = get_actor_key_and_time(request.actor, key)
    match request:
        case requests.DeclareFact(_, fact, evidence, source_event):
            fact_id = derive_fact_id(act_id)
            return records.declare(record_id, fact_id, fact, evidence, actor, act_id, now, source_event)
        case requests.ConfirmFact():
            return records.confirm(record_id, request.fact_id, actor, act_id, now)
        case requests.StrikeFact():
            return records.strike(record_id, request.fact_id, request.reason, actor, act_id, now)
        case requests.CloseYear():
            return records.close_year(record_id, request.year, actor, act_id, now)
    return _perform_act_on_identity(records, record_id, key, request)


def _perform_act_on_identity(
    records: SqlSubjectRecords, record_id: str, key: str, request: requests.OnRecord
) -> Receipt:
    actor, act_id, now = get_actor_key_and_time(request.actor, key)
    match request:
        case requests.CarryRecord():
            return records.carry(record_id, request.unit_id, actor, act_id, now)
        case requests.JoinRecords():
            return records.join(record_id, request.earlier_id, request.reason, actor, act_id, now)
        case requests.CorrectRecordDetails(_, workplace, birth, staff_number):
            details = RecordDetails(workplace, birth, staff_number)
            return records.correct_details(record_id, details, actor, act_id, now)
        case requests.PartRecords():
            return records.part(record_id, request.reason, actor, act_id, now)
        case requests.RecordLeaving():
            return records.record_leaving(record_id, request.year, actor, act_id, now)
        case requests.TakeBackLeaving():
            return records.take_back_leaving(record_id, actor, act_id, now)
    raise TypeError(type(request))


def correct_record_after_proposal(records: SqlSubjectRecords, actor: Actor, key: str, proposal: Candidature) -> None:
    """Give the nominee's record the birth and the staff number that the user has confirmed with a proposal."""
    record = records.find_subject(proposal.subject_id)
    if record is None:
        return
    details = merge_stated_details(record, birth=proposal.birth, staff_number=proposal.staff_number)
    if (details.birth, details.staff_number) == (record.birth, record.staff_number):
        return

    request = requests.CorrectRecordDetails(actor, details.workplace, details.birth, details.staff_number)
    # The proposal stands. Its review has refused such a correction, so this only skips adding a missing detail.
    with suppress(NotAuthorised, BirthsDiffer):
        perform_record_act(records, record.id, derive_id_from_key(f"{key}:details", "k"), request)
