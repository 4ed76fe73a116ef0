"""Check that nobody's newest notice about an open round, sitting or decision has become false."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from suyton.domain.consistency import remedies
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.notices import Notice
from suyton.domain.round.announcements import build_round_notice_facts
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundStage
from suyton.domain.sitting.announcements import build_sitting_notice_facts
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting

Announced = BlocRound | Sitting | Decision

_TO_SIGN = {"decision_to_sign", "decision_reminder", "decision_overdue"}
_OF_MEETING = {"sitting_convened", "sitting_postponed"}
_OF_CLOSING = {"ballot_opened", "opinion_asked", "ballot_moved"}


def verify_newest_notices(case: Announced, sent: Sequence[Notice], now: datetime) -> Iterator[Violation]:
    if codes := sorted({one.code for one in list_corrections(case, sent, now)}):
        detail = f"somebody's newest notice is false, for want of {' and '.join(codes)}"
        yield Violation(Invariant.NOTICES_TRUE, case.chain, detail, remedies.REPAIR_DATA)


def list_corrections(case: Announced, sent: Sequence[Notice], now: datetime) -> Iterator[Notice]:
    """Yield a correction for each notice that has become false. ``sent`` are the case's notices, oldest first."""
    for false, code, facts in _list_false_notices(case, sent, now):
        key = f"{case.chain}:{case.revision}:repair:{false.role}:{false.account_id or false.scope_id}"
        yield replace(false, key=key, code=code, at=now, facts={**false.facts, **facts, "reason": ""})


def _list_false_notices(
    case: Announced, sent: Sequence[Notice], now: datetime
) -> Iterator[tuple[Notice, str, dict[str, str]]]:
    if isinstance(case, Decision):
        newest = _list_newest(sent, {*_TO_SIGN, "no_longer_to_sign"}) if case.stage is DecisionStage.IN_SIGNING else ()
        false = (one for one in newest if one.code in _TO_SIGN and one.account_id != case.signer_id)
        yield from ((one, "no_longer_to_sign", {}) for one in false)
        return
    facts = build_sitting_notice_facts(case) if isinstance(case, Sitting) else build_round_notice_facts(case)
    readers = case.invitee_ids if isinstance(case, Sitting) else [line.unit_id for line in case.voters]
    if case.stage is SittingStage.CONVENED:
        codes = _OF_MEETING
        fact = "meets_at"
        correction = "sitting_postponed"
    elif case.stage is SittingStage.VOTING or case.stage is RoundStage.BALLOTING:
        codes = _OF_CLOSING
        fact = "until"
        correction = "ballot_moved"
        sent = [one for one in sent if one.at >= case.stage_since]
    else:
        return
    time = datetime.fromisoformat(facts[fact])
    for one in _list_newest(sent, codes) if time > now else ():
        if (one.account_id or one.scope_id) in readers and datetime.fromisoformat(one.facts[fact]) != time:
            yield one, correction, facts


def _list_newest(sent: Sequence[Notice], codes: Collection[str]) -> Collection[Notice]:
    return {(one.role, one.scope_id, one.account_id): one for one in sent if one.code in codes}.values()
