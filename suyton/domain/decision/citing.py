"""How a correction or cancellation cites the grant that it changes.

Number, date, names and prizes are derived from the grant each time the paper is rendered. A paper
that no longer agrees with the grant is not signed, numbered or issued.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from suyton.domain import errors
from suyton.domain.calendar import HANOI, format_official_date
from suyton.domain.decision.changes import apply_changes, correct_recipient
from suyton.domain.decision.decision import AS_PRINTED, Decision, DecisionKind, Recipient
from suyton.domain.decision.issue import decision_date, with_recipients
from suyton.domain.decision.namesakes import mark_namesakes
from suyton.domain.nomination.nomination import Nomination

_DAY_IN_WORDS = r" ngày \d+ tháng \d+ năm \d+"


def cite_grant(change: Decision, grant: Decision) -> Decision:
    """Update the change, and its title, to cite the grant's current number and date."""
    day = decision_date(grant)
    cited = rf"(?<!\d){re.escape(change.refers_to_number or grant.number)}({_DAY_IN_WORDS})?"
    title = re.sub(
        cited, lambda old: f"{grant.number} {format_official_date(day)}" if old[1] else grant.number, change.title
    )
    return replace(change, title=title, refers_to_number=grant.number, refers_to_day=day)


def follow_grant(change: Decision, grant: Decision, changes: Iterable[Decision]) -> Decision:
    """Update the change to describe the grant as it is now.

    ``changes`` are all decisions that refer to the grant.
    """
    current = apply_changes(grant, (one for one in changes if one.id != change.id)).standing
    granted = {one.nomination_id: one for one in current}

    def describe(one: Recipient) -> Recipient:
        now = granted.get(one.nomination_id)
        if now is None or one.struck:
            return one
        return replace(
            one,
            name=now.name,
            unit_name=now.unit_name,
            name_at_achievement=now.name_at_achievement,
            particulars=now.particulars,
            merit="" if one.corrected == AS_PRINTED else now.merit,
            prize_vnd=now.prize_vnd if change.kind is DecisionKind.CANCEL else 0,
        )

    named = mark_namesakes(map(describe, change.recipients), grant.standing, current)
    return with_recipients(cite_grant(change, grant), named)


def check_follows_grant(change: Decision, grant: Decision, changes: Iterable[Decision]) -> None:
    """Raise GrantChanged unless the change's paper describes the grant as it is now."""
    now = follow_grant(change, grant, changes)
    if change.refers_to_day is None:  # an earlier version stored only the number
        is_current = change.refers_to_number == grant.number
    else:
        is_current = _read_citation(change) == _read_citation(now)
    if not is_current:
        raise errors.GrantChanged(number=grant.number)


def _read_citation(change: Decision) -> tuple[object, ...]:
    return change.refers_to_number, change.refers_to_day, change.standing


def check_corrects(change: Decision, grant: Decision, changes: Iterable[Decision], *, each: bool) -> None:
    """Raise NameUnchanged if a correction changes nothing after the earlier ones.

    With ``each``, raise it if any one recipient would stay unchanged.
    """
    current = apply_changes(grant, (one for one in changes if one.id != change.id)).standing
    granted = {one.nomination_id: one for one in current}
    unchanged = [
        now for one in change.standing if (now := granted.get(one.nomination_id)) and correct_recipient(now, one) == now
    ]
    if unchanged and (each or len(unchanged) == len(change.standing)):
        variant = "nothing_corrected" if each else "already_corrected"
        raise errors.NameUnchanged(recipient=unchanged[0].honoured_name, variant=variant)


def check_changeable(change: Decision, changes: Iterable[Decision], nominations: Sequence[Nomination]) -> None:
    """Check that the grant's awards can still be changed.

    ``changes`` are all decisions that refer to the grant.

    Raises:
        AlreadyCancelled: another numbered decision cancels one of them, even if a later decision
            has granted the award again.
        DossierDestroyed: a nomination's dossier is destroyed, so it accepts no more acts.
    """
    named = {one.nomination_id for one in change.standing}
    for other in changes:
        if other.id != change.id and other.kind is DecisionKind.CANCEL and other.stage.has_number:
            for one in other.standing:
                if one.nomination_id in named:
                    raise errors.AlreadyCancelled(nomination=one.nomination_id)
    for case in nominations:
        if case.destroyed_at is not None:
            raise errors.DossierDestroyed(on=f"{case.destroyed_at.astimezone(HANOI):%d/%m/%Y}")


def check_restorable(restored: Nomination, decisions: Iterable[Decision]) -> None:
    """Raise ActedOnSince if an undo would restore an outdated decision number or date.

    A reopened nomination does not follow corrections to the entries of its former decisions.
    """
    recovery, decided_at = restored.recovery, restored.decided_at
    cited = restored.decision_number, decided_at and decided_at.astimezone(HANOI).date()
    for one in (one for one in decisions if one.numbers_before):
        if one.id == restored.decision_id and cited != (one.number, decision_date(one)):
            raise errors.ActedOnSince()
        if recovery and one.id == recovery.decision_id and recovery.cancelled_by != one.number:
            raise errors.ActedOnSince()
