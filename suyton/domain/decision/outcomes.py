"""The acts that a decision signals to its nominations, as pairs of nomination id and act."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from suyton.domain.decision.changes import correct_recipient
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage, Recipient
from suyton.domain.decision.issue import decision_date
from suyton.domain.nomination.bodies import BodyAct, Done
from suyton.domain.nomination.incidents import DRAFT_TAKEN_BACK, Outcome
from suyton.domain.nomination.procedure import NominationAct

ON_ISSUE = {
    DecisionKind.GRANT: NominationAct.AWARD,
    DecisionKind.FORWARD: NominationAct.FORWARD,
    DecisionKind.CORRECT: NominationAct.CORRECT,
    DecisionKind.CANCEL: NominationAct.CANCEL,
}
"""The act applied to each recipient when a decision of this kind is issued."""
ON_ANNULMENT = {
    DecisionKind.GRANT: NominationAct.UNDO_DECISION,
    DecisionKind.FORWARD: NominationAct.UNDO_DECISION,
    DecisionKind.CORRECT: NominationAct.UNDO_CORRECTION,
    DecisionKind.CANCEL: NominationAct.UNDO_CANCELLATION,
}


def when_placed(decision: Decision) -> Iterator[Done]:
    """Yield the acts that put nominations on the draft; none for a correction or cancellation."""
    return _to_all(decision, _make_act(decision, NominationAct.PLACE_ON_DECISION))


def when_sent_back(decision: Decision) -> Iterator[Done]:
    """Yield the acts that make the nominations of a returned draft await another decision."""
    # The nomination's act needs a reason, and a draft can be taken back without one.
    reason = decision.reason if decision.reason.strip() else DRAFT_TAKEN_BACK
    act = _make_act(decision, NominationAct.SEND_BACK, reason)
    outcome = Outcome.DRAFT_TAKEN_BACK.value if decision.is_taken_back else act.outcome
    return _to_all(decision, replace(act, outcome=outcome))


def when_issued(decision: Decision) -> Iterator[Done]:
    """Yield the act that the issued decision applies to each nomination."""
    for one in decision.standing:
        facts = {"decided_on": decision_date(decision).isoformat()}
        if decision.kind is DecisionKind.CORRECT:
            facts = {"name": ""} | _corrected_parts(one, correct_recipient(one, one))
        elif decision.kind is DecisionKind.CANCEL and decision.ground is not None:
            facts = {"ground": decision.ground.value, "money": str(one.prize_vnd)}
        elif one.name:
            facts["name"] = one.name
        act = ON_ISSUE[decision.kind]
        yield one.nomination_id, _make_entry_act(decision, act, decision.explanation, facts)


def when_annulled(decision: Decision) -> Iterator[Done]:
    """Yield the acts that undo the last annulled entry, unless the decision is issued again."""
    if not decision.annulled_entries or decision.stage is DecisionStage.ISSUED:
        return
    entry = decision.annulled_entries[-1]
    for one in decision.standing:
        facts = {"number": entry.number} | _corrected_parts(one, one)
        act = ON_ANNULMENT[decision.kind]
        yield one.nomination_id, _make_entry_act(decision, act, entry.reason, facts)


def _corrected_parts(correcting: Recipient, printed: Recipient) -> dict[str, str]:
    """Return name, unit and post as ``printed`` has them, each only if it is being corrected."""
    parts = (
        ("name", correcting.corrected_name, printed.honoured_name),
        ("unit", correcting.corrected.unit, printed.unit_name),
        ("post", correcting.corrected.post, printed.particulars.post),
    )
    return {part: value for part, is_corrected, value in parts if is_corrected}


def when_renumbered(decision: Decision) -> Iterator[Done]:
    """Yield the acts that give each nomination the corrected number, date and prize."""
    facts = {"numbers_before": "; ".join(decision.numbers_before), "decided_on": decision_date(decision).isoformat()}
    act = _make_entry_act(decision, NominationAct.NOTE_NUMBER, "", facts)
    act = replace(act, key=f"{act.key}:{len(decision.numbers_before)}")
    for one in decision.standing:
        yield one.nomination_id, replace(act, facts=facts | {"money": str(one.prize_vnd)})


def replay_decision_acts(decision: Decision) -> Iterator[Iterable[Done]]:
    """Yield again, in ordered batches, the acts that follow from the decision before its issue.

    This is for nominations that may have missed a signal. A nomination ignores duplicates.
    """
    struck = tuple(when_struck(decision))
    place = _make_act(decision, NominationAct.PLACE_ON_DECISION)
    yield (*when_placed(decision), *((nomination_id, place) for nomination_id, _ in struck))
    yield struck
    if decision.stage is DecisionStage.SENT_BACK:
        yield when_sent_back(decision)


def when_struck(decision: Decision) -> Iterator[Done]:
    """Yield the acts that make the nominations struck by the signer await another decision."""
    for one in decision.recipients:
        if one.struck_by_signer and decision.kind.takes_from_lists:
            yield one.nomination_id, _strike_one(decision, one)


def _strike_one(decision: Decision, one: Recipient) -> BodyAct:
    key, outcome = f"{decision.chain}:struck", Outcome.STRUCK_BY_SIGNER.value
    return BodyAct(NominationAct.SEND_BACK, decision.chain, key, one.struck, outcome=outcome)


def _to_all(decision: Decision, act: BodyAct) -> Iterator[Done]:
    if decision.kind.takes_from_lists:
        for one in decision.standing:
            yield one.nomination_id, act


def _make_entry_act(decision: Decision, act: NominationAct, reason: str, facts: Mapping[str, str]) -> BodyAct:
    """Make an act that can recur after an annulment, with a new idempotency key each time."""
    made, annulments = _make_act(decision, act, reason, facts), len(decision.annulled_entries)
    return replace(made, key=f"{made.key}:annulled-{annulments}") if annulments else made


def _make_act(
    decision: Decision, act: NominationAct, reason: str = "", facts: Mapping[str, str] | None = None
) -> BodyAct:
    key, number = f"{decision.chain}:{act.value}", decision.number
    return BodyAct(act, decision.chain, key, reason, facts=facts or {}, decision_number=number)
