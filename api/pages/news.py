"""What happened to a case while somebody had its page open.

Each form says how many lines the book had on its case when it was made. Whoever sends it later is
told first what was done meanwhile, where that may change their mind; what they typed stays.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.authority import Actor, Role
from suyton.domain.decision.decision import PROCEDURE as OF_DECISIONS
from suyton.domain.nomination.nomination import PROCEDURE as OF_NOMINATIONS
from suyton.domain.round.bloc_round import PROCEDURE as OF_ROUNDS
from suyton.domain.sitting.state import PROCEDURE as OF_SITTINGS

_TAGS: Mapping[str, frozenset[tuple[str, str]]] = {
    procedure.noun: frozenset((row.act.value, row.tag) for row in procedure.transitions)
    for procedure in (OF_NOMINATIONS, OF_ROUNDS, OF_SITTINGS, OF_DECISIONS)
}
"""By kind of case, every act with the tags that the book knows it by."""


def news_of(entries: Iterable[Entry]) -> Entry | None:
    """The last entry that moved the case to another stage: whoever looks at it should know."""
    moving = [entry for entry in entries if entry.stage_from != entry.stage_to]
    return moving[-1] if moving else None


def skip_clocks(seen: int, entries: Iterable[Entry]) -> int:
    """Return the revision ``seen``, advanced past the clocks and counts that directly follow it.

    They raise the revision of a case but leave it at its stage, and change nobody's mind.
    """
    for entry in entries:
        if entry.role != Role.PROCESS or entry.stage_from != entry.stage_to:
            break
        seen += 1
    return seen


def news_before(act: str, entries: Iterable[Entry], actor: Actor, at: datetime) -> Entry | None:
    """The last entry that whoever is about to do ``act`` must know of: somebody moved the case, or
    did the same for those for whom this person would do it again.

    No act is stopped for a clock or a count: if it is no longer possible, the case itself says so.
    Nor is one that belongs to another case, such as a proposal made on a round's page.
    """
    found = None
    for entry in entries:
        tags = _TAGS.get(entry.chain.partition(":")[0], frozenset())
        if entry.role == Role.PROCESS or act not in {name for name, _ in tags}:
            continue
        is_ours = actor.holds(Role(entry.role), entry.scope_id, at)
        if entry.stage_from != entry.stage_to or (is_ours and (act, entry.tag) in tags):
            found = entry
    return found
