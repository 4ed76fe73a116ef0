"""Checks a respelled name against the unit's other records and the nominee's earlier awards."""

from sqlalchemy.orm import Session

from suyton.adapters.persistence.records.name_mismatches import list_same_subject_nominations
from suyton.adapters.persistence.records.namesakes import map_namesakes_of_new_names
from suyton.domain.errors import NameInDraft, NameOfColleague, NameOnIssuedDecision
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.identity import build_name_key


def check_record_may_be_respelled(session: Session, case: Nomination, name_on_record: str) -> None:
    """Raise a refusal unless the record may take the name that the case now has."""
    if case.subject_name != name_on_record:
        _check_no_colleague_has_name(session, case)
        _check_no_decision_bears_name(session, case, name_on_record)


def _check_no_colleague_has_name(session: Session, case: Nomination) -> None:
    """Refuse a colleague's name until both records are joined, which lets the award check see all their awards."""
    name_key = build_name_key(case.subject_name)
    if name_key == build_name_key(case.first_spelling):
        return  # the proposal has told these namesakes apart

    colleagues = map_namesakes_of_new_names(session, [(case, case.subject_name)])[case.id]
    if any(build_name_key(colleague.name) == name_key for colleague in colleagues):
        raise NameOfColleague(name=case.subject_name)


def _check_no_decision_bears_name(session: Session, case: Nomination, name: str) -> None:
    for other_case in list_same_subject_nominations(session, case):
        if other_case.stage is NominationStage.IN_SIGNING:
            raise NameInDraft(name=name)  # its paper would take the new name behind the signer's back
        # The province cannot amend a unit's or a higher level's decision, so that would block the case for ever.
        is_by_province = bool(other_case.decision_id) and not other_case.is_decided_above
        if is_by_province and other_case.stage is NominationStage.AWARDED and other_case.subject_name == name:
            raise NameOnIssuedDecision(name=name, number=other_case.decision_number)
