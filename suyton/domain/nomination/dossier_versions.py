"""Separates a dossier's current papers from replaced ones, and finds the unit's changes after a return.

A dossier keeps every file that was ever sent, so its audit entries say which of them were replaced.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from suyton.domain.audit import SealedEntry
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.undo_links import UndoLinks

PaperId = tuple[str, str]
"""A paper's kind and hash."""

_PROPOSAL_TAGS = list_audit_tags(NominationAct.PROPOSE)
_RESUBMISSION_TAGS = list_audit_tags(NominationAct.RESUBMIT)
_RETURN_TAGS = list_audit_tags(NominationAct.RETURN, NominationAct.REFUSE)


@dataclass(frozen=True)
class DossierReturn:
    """The last return of a dossier, and the unit's answer if it has sent one."""

    returned: SealedEntry
    resubmitted: SealedEntry | None = None
    new_papers: tuple[DocumentReference, ...] = ()

    @property
    def requested_papers(self) -> str:
        return self.returned.entry.facts.get("to_bring", "")

    @property
    def changed_texts(self) -> str:
        return self.resubmitted.entry.facts.get("changed_texts", "") if self.resubmitted else ""


@dataclass(frozen=True)
class DossierVersions:
    current: tuple[DocumentReference, ...]
    replaced: tuple[DocumentReference, ...]
    """Newest first."""
    last_return: DossierReturn | None
    sent_by_unit: tuple[DocumentReference, ...]
    """The current papers without those that the bloc or an office added."""


def sort_dossier_versions(case: Nomination, entries: Sequence[SealedEntry]) -> DossierVersions:
    """Separate a dossier's current papers from those that the unit replaced. ``entries`` must be in order."""
    links = UndoLinks(entries)
    sent: set[PaperId] = set()
    latest: set[PaperId] = set()
    added_by_others: set[PaperId] = set()
    last_return = None
    for sealed in (one for one in entries if not links.get_link(one).undone_by):
        entry = sealed.entry
        if entry.tag in _RETURN_TAGS:
            last_return = DossierReturn(sealed)
        elif entry.tag in _PROPOSAL_TAGS or entry.tag in _RESUBMISSION_TAGS:
            # Version 1.1 attached the bloc's papers to the unit's resubmission too.
            given = {_identify(one) for one in entry.attachments} - added_by_others
            before, latest = latest, _replace_papers(latest, sent, given)
            sent |= latest
            new = tuple(one for one in entry.attachments if _identify(one) in latest - before)
            last_return = (
                DossierReturn(last_return.returned, sealed, new)
                if last_return and entry.tag in _RESUBMISSION_TAGS
                else None
            )
        else:
            added_by_others |= {_identify(one) for one in entry.attachments} - sent
    replaced = tuple(one for one in reversed(case.dossier) if _identify(one) in sent - latest)
    own = tuple(one for one in case.dossier if _identify(one) in latest)
    return DossierVersions(tuple(one for one in case.dossier if one not in replaced), replaced, last_return, own)


def _replace_papers(latest: set[PaperId], sent: set[PaperId], attached: set[PaperId]) -> set[PaperId]:
    result = set(latest)
    for kind in {kind for kind, _ in attached}:
        given = {one for one in attached if one[0] == kind}
        standing = {one for one in latest if one[0] == kind}
        # Version 1.1 attached every earlier file of a kind that the unit did not touch.
        if not standing <= given <= sent:
            result = (result - standing) | given
    return result


def _identify(paper: DocumentReference) -> PaperId:
    return paper.kind, paper.sha256
