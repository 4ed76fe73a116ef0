"""The moves on a decision."""

from dataclasses import replace
from functools import partial

from suyton.domain.decision import requests
from suyton.domain.decision.drafting import build_change_recipients, build_recipients, choose_grant_or_forward
from suyton.domain.decision.issuing.paper import record_numbered_paper
from suyton.domain.decision.issuing.signing_capacity import with_signing_capacity
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.decision.state import DecisionKind
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.roles_and_permissions import Role
from tests.domain import cases
from tests.explorer.moves.base import CHAIRMAN, CLERK, SCAN, SIGNER, STANDING_OFFICER, by_user, by_workflow

ASSIGNMENT = cases.build_assignment(until=None)
BLANK = replace(cases.build_decision(), award_id=cases.MERIT)


def list_drafts(world):
    """Yield the moves that draft a decision, unless one is open."""
    if not all(case.is_closed for case in world.list_cases("decision")):
        return
    main = world.main
    nominations = world.list_cases("nomination")
    waiting = tuple(
        case for case in nominations if case.stage is NominationStage.AWAITING_DECISION and not case.is_held
    )
    if main in waiting:
        kind = choose_grant_or_forward(waiting)
        recipients = build_recipients(waiting)
        draft = replace(BLANK, id=str(world.now.date()), kind=kind, recipients=recipients)
        request = requests.Draft(STANDING_OFFICER, named=requests.NamedCases(waiting))
        yield by_user(replace(draft, review=world.review), request, "decision")
    if any(case.is_to_be_redrafted for case in world.list_cases("decision")):
        return  # it is given up first, so that returned drafts do not pile up
    if main.stage is NominationStage.AWARDED and (grant := world.cases.get(f"decision:{main.decision_id}")):
        request = requests.Draft(STANDING_OFFICER, named=requests.NamedCases((main,), grant))
        yield by_user(_build_change(world, grant, DecisionKind.CORRECT), request, "correction")
        yield by_user(_build_change(world, grant, DecisionKind.CANCEL), request, "cancellation")


def _build_change(world, grant, kind):
    names = {world.main.id: f"Name of {world.now.date()}"} if kind is DecisionKind.CORRECT else {}
    return replace(
        BLANK,
        id=str(world.now.date()),
        kind=kind,
        recipients=build_change_recipients(grant, [world.main], names),
        refers_to=grant.id,
        explanation=world.reason,
        ground=CancellationGround.LATER_FINDING,
        review=world.review,
    )


def list_moves(world, case):
    if case.stage is DecisionStage.ISSUED:
        yield from _list_moves_after_issue(world, case)
    elif case.stage is DecisionStage.SENT_BACK:
        yield by_user(case, requests.AbandonDraft(STANDING_OFFICER, world.reason))
    else:
        yield from _list_review_moves(world, case)
        yield from _list_draft_moves(world, case)
        yield from _list_signing_moves(world, case)


def _get_signer(case):
    return CHAIRMAN if case.signer_role is Role.CHAIRMAN else SIGNER


def _list_review_moves(world, case):
    for step in case.review.steps:
        reviewer = replace(cases.build_actor(Role.DRAFT_REVIEWER, step.body_id), account_id=f"of-{step.body_id}")
        yield by_user(case, requests.ClearDraft(reviewer), step.body_id)
        yield by_user(case, requests.ReturnDraft(reviewer, world.reason), step.body_id)


def _list_draft_moves(world, case):
    reason = world.reason
    signer = _get_signer(case)
    yield by_user(case, requests.TakeBackDraft(STANDING_OFFICER))
    yield by_user(case, requests.SendBack(signer, reason))
    yield by_user(case, requests.StrikeRecipient(signer, world.main.id, reason))
    yield by_user(case, requests.WordMerit(STANDING_OFFICER, f"Citation of {world.now.date()}"))
    yield by_user(
        case,
        requests.Reassign(
            actor=STANDING_OFFICER,
            signer_id=CHAIRMAN.account_id,
            reason=reason,
            signer_name=CHAIRMAN.name,
            signer_role=Role.CHAIRMAN,
        ),
    )


def _list_signing_moves(world, case):
    signer = _get_signer(case)
    draft = with_signing_capacity(case, ASSIGNMENT, cases.build_act(signer, at=world.now))
    yield by_user(case, requests.Prepare(signer, requests.DrawnPaper(draft, case.recipients, SCAN)))
    yield by_user(case, requests.Sign(signer, SCAN, ASSIGNMENT, is_looked_up=True))
    yield by_user(case, requests.HandInSigned(CLERK, SCAN, ASSIGNMENT, is_looked_up=True))
    yield by_user(case, requests.Number(CLERK, 1))
    yield by_user(case, requests.Renumber(CLERK, 2, world.reason))
    yield by_user(case, requests.ReleaseNumber(CLERK, world.reason))
    fill = partial(record_numbered_paper, case, SCAN, world.build_system_act())
    yield by_workflow(case, DecisionAct.FILL, fill)
    yield by_user(case, requests.Issue(CLERK, SCAN))
    yield by_user(case, requests.IssueOnPaper(CLERK, 1, world.now.date(), scan=SCAN, assignment=ASSIGNMENT))


def _list_moves_after_issue(world, case):
    reason = world.reason
    signer = _get_signer(case)
    yield by_user(case, requests.PublishDecision(CLERK))
    yield by_user(case, requests.UnpublishDecision(CLERK, reason))
    yield by_user(case, requests.RequestAnnulment(CLERK, reason), case.kind)
    yield by_user(case, requests.DeclineAnnulment(signer, reason), case.kind)
    yield by_user(case, requests.AnnulEntry(signer, reason), case.kind)
    if not case.numbers_before and not case.refers_to:
        request = requests.CorrectEntry(CLERK, 2, case.dated_on, assignment=ASSIGNMENT, reason=reason)
        yield by_user(case, request, "number")
        # A corrected day can bring another base wage. The scenarios have no wages, so the prize is changed here.
        recipients = tuple(replace(recipient, prize_vnd=1_000) for recipient in case.recipients)
        yield by_user(replace(case, recipients=recipients), request, "prize")
