"""The notices that follow from a change of a nomination, whichever act made it."""

from collections.abc import Iterator

from suyton.domain.nomination.incidents.spelling_corrections import SPELLING_TAGS
from suyton.domain.nomination.notices import build_notification_facts
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.nomination.state import Nomination, build_role_scopes
from suyton.domain.notices import Addressee, Notice, announce
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Role


def announce_to_agencies(before: Nomination, step: Step[Nomination]) -> Iterator[Notice]:
    """Tell each consulted agency that the case has ended before its answer, or goes on and needs the answer again."""
    after = step.state
    if before.is_closed == after.is_closed:
        return

    if after.is_closed:
        code = "agency_no_longer_asked"
        consultations = before.open_consultations
    else:
        code = "agency_asked"
        consultations = after.open_consultations

    for consultation in consultations:
        if consultation.is_on_paper:
            continue
        blanked_params = {"reason": "", "answer": "", "by": ""}  # as on the case's page
        params = build_notification_facts(after) | blanked_params
        params |= {"question": consultation.question, "until": consultation.due_at.isoformat()}
        yield from announce(code, [Addressee(Role.AGENCY_OFFICER, consultation.agency_id)], step, params)


def announce_to_bloc(before: Nomination, step: Step[Nomination]) -> Iterator[Notice]:
    """Tell the bloc's leader that a dossier which the bloc returned has come back."""
    after = step.state
    if before.is_returned_by_bloc and step.entry.tag in list_audit_tags(NominationAct.RESUBMIT):
        leader = Addressee(Role.BLOC_LEADER, build_role_scopes(after)[Role.BLOC_LEADER])
        yield from announce("dossier_back_in_bloc", [leader], step, build_notification_facts(after))


def announce_endorsement(step: Step[Nomination]) -> Iterator[Notice]:
    if step.entry.tag in list_audit_tags(NominationAct.ACCLAIM):
        unit_officers = Addressee(Role.UNIT_OFFICER, step.state.unit_id)
        yield from announce("nomination_acclaimed", [unit_officers], step, build_notification_facts(step.state))


def announce_spelling_correction(before: Nomination, step: Step[Nomination]) -> Iterator[Notice]:
    if len(step.state.spelling_corrections) > len(before.spelling_corrections) and step.entry.tag in SPELLING_TAGS:
        correction = step.state.spelling_corrections[-1]
        params = build_notification_facts(step.state)
        params |= {"old_line": correction.old_line, "new_line": correction.new_line, "reason": correction.reason}
        yield from announce("spelling_corrected", [Addressee(Role.UNIT_OFFICER, step.state.unit_id)], step, params)
