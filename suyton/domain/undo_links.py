"""Finds in an audit chain which acts were undone, and by which later act."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from suyton.domain.audit import SealedEntry
from suyton.domain.decision.procedure import (
    ENTRY_ANNULLED,
    ENTRY_CORRECTED,
    ISSUED_ON_PAPER,
    NUMBER_RELEASED,
    RENUMBERED,
)
from suyton.domain.event import UNDO_ACT_BY_TAG, UNDO_TAGS
from suyton.domain.roles_and_permissions import Role
from suyton.domain.units import unit_procedure


@dataclass(frozen=True)
class UndoRule:
    """Says which earlier entry of the audit chain an undo reverses: the latest with one of ``tags`` not yet undone."""

    tags: Collection[str] = ()
    """Empty if the undo's own name and facts say what it reverses."""
    same_fact: str = ""
    """A fact that both entries must share."""
    amendment_tags: Collection[str] = ()
    """Later acts that amended the reversed one, and fall with it."""


UNDO_RULES: Mapping[str, UndoRule] = {
    **dict.fromkeys(sorted(UNDO_TAGS), UndoRule(UNDO_ACT_BY_TAG.keys())),
    "council:opinion:removed": UndoRule({"council:opinion:recorded"}, same_fact="member"),
    "bloc:paper_count:refused": UndoRule({"bloc:paper_count:entered"}),
    "council:paper_count:refused": UndoRule({"council:paper_count:entered"}),
    "bloc:paper_count:annulled": UndoRule({"bloc:nomination:acclaimed", "bloc:nomination:not_acclaimed"}),
    "council:paper_count:annulled": UndoRule({"council:nomination:recommended", "council:nomination:not_recommended"}),
    ENTRY_ANNULLED: UndoRule({ISSUED_ON_PAPER}, amendment_tags={ENTRY_CORRECTED}),
    NUMBER_RELEASED: UndoRule({"clerk:decision:numbered"}, amendment_tags={RENUMBERED}),
    "decision:nomination:decision_undone": UndoRule({"decision:nomination:awarded", "decision:nomination:forwarded"}),
    "decision:nomination:correction_undone": UndoRule({"decision:nomination:corrected"}),
    "decision:nomination:cancellation_undone": UndoRule({"decision:nomination:cancelled"}),
    "standing:history:undone": UndoRule({"standing:history:started"}),
    "standing:record:parted": UndoRule({"standing:record:joined", "standing:record:carried"}),
    "unit:record:leaving_taken_back": UndoRule({"unit:record:left"}),
    unit_procedure.TAKEN_BACK: UndoRule({unit_procedure.RENAMED, unit_procedure.MERGED, unit_procedure.DISSOLVED}),
    "administrator:rule:taken_back": UndoRule(),
    "administrator:day:taken_back": UndoRule(),
}
"""The rule of each audit tag that undoes something."""

LINKED_TAGS = frozenset(tag for undo, rule in UNDO_RULES.items() for tag in (undo, *rule.tags, *rule.amendment_tags))
"""The tags of all entries that `UndoLinks` needs."""


@dataclass(frozen=True)
class LinkedAct:
    """The audit entry at the other end of an undo link: the undone act, or the act that undid it."""

    sequence: int
    """Its number in the chain."""
    tag: str
    """The act, as `source:subject:act`."""
    at: datetime
    """When it was done."""
    by: str
    """The name of whoever did it; empty if the service did, or the dossier is destroyed."""


@dataclass(frozen=True)
class UndoLink:
    undoes: LinkedAct | None = None
    undone_by: LinkedAct | None = None


class UndoLinks:
    """The undos among some audit entries, which must be in sequence within each chain."""

    def __init__(self, entries: Iterable[SealedEntry]) -> None:
        self._undone_acts_by_undo: dict[tuple[str, int], LinkedAct] = {}
        self._undos_by_undone_act: dict[tuple[str, int], LinkedAct] = {}
        entries_by_chain: defaultdict[str, list[SealedEntry]] = defaultdict(list)
        for sealed_entry in entries:
            if rule := UNDO_RULES.get(sealed_entry.entry.tag):
                self._apply_undo(sealed_entry, rule, entries_by_chain[sealed_entry.entry.chain])
            entries_by_chain[sealed_entry.entry.chain].append(sealed_entry)

    def get_link(self, entry: SealedEntry) -> UndoLink:
        return UndoLink(self._undone_acts_by_undo.get(_get_key(entry)), self._undos_by_undone_act.get(_get_key(entry)))

    def _apply_undo(self, undo: SealedEntry, rule: UndoRule, earlier_entries: Sequence[SealedEntry]) -> None:
        """Link an undo to the latest act that fits its rule and still stands, and to the amendments since."""
        amendments = []
        shared_detail = undo.entry.facts.get(rule.same_fact)
        for earlier_entry in reversed(earlier_entries):
            if _get_key(earlier_entry) in self._undos_by_undone_act:
                continue
            if earlier_entry.entry.tag in rule.amendment_tags:
                amendments.append(earlier_entry)
            elif (
                earlier_entry.entry.tag in rule.tags and earlier_entry.entry.facts.get(rule.same_fact) == shared_detail
            ):
                self._undone_acts_by_undo[_get_key(undo)] = _build_linked_act(earlier_entry)
                self._undos_by_undone_act |= dict.fromkeys(
                    map(_get_key, (earlier_entry, *amendments)), _build_linked_act(undo)
                )
                # If the undone act was itself an undo, the act that it had reversed is in force again.
                if restored_act := self._undone_acts_by_undo.get(_get_key(earlier_entry)):
                    self._undos_by_undone_act.pop((earlier_entry.entry.chain, restored_act.sequence), None)
                return


def _get_key(sealed_entry: SealedEntry) -> tuple[str, int]:
    return sealed_entry.entry.chain, sealed_entry.sequence


def _build_linked_act(sealed_entry: SealedEntry) -> LinkedAct:
    entry = sealed_entry.entry
    author_name = "" if entry.role == Role.PROCESS else entry.account_name
    return LinkedAct(sealed_entry.sequence, entry.tag, entry.at, by=author_name)
