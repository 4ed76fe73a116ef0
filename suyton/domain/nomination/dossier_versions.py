"""Separates a dossier's current papers from replaced ones, and finds the unit's changes after a return.

A dossier keeps every file that was ever sent, so its audit entries say which of them were replaced.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.undo_links import UndoLinks

_PROPOSAL_TAGS = list_audit_tags(NominationAct.PROPOSE)
_RESUBMISSION_TAGS = list_audit_tags(NominationAct.RESUBMIT)
_RETURN_TAGS = list_audit_tags(NominationAct.RETURN, NominationAct.REFUSE)


@dataclass(frozen=True)
class Mending:
    """The last return of a dossier, and the unit's answer if it has sent one."""

    returned: SealedEntry
    resubmitted: SealedEntry | None = None
    new_papers: tuple[DocumentReference, ...] = ()

    @property
    def requested_papers(self) -> str:
        return self.returned.entry.facts.get("to_bring", "")


@dataclass(frozen=True)
class DossierVersions:
    current: tuple[DocumentReference, ...]
    replaced: tuple[DocumentReference, ...]
    """Newest first."""
    mending: Mending | None


def sort_dossier_versions(case: Nomination, entries: Sequence[SealedEntry]) -> DossierVersions:
    """Sort a dossier by the case's entries, in order. The unit's papers replace its earlier ones of the same kind."""
    links = UndoLinks(entries)
    sent: set[tuple[str, str]] = set()
    latest: set[tuple[str, str]] = set()
    mending = None
    for sealed in (one for one in entries if not links.get_link(one).undone_by):
        entry = sealed.entry
        if entry.tag in _RETURN_TAGS:
            mending = Mending(sealed)
        elif entry.tag in _PROPOSAL_TAGS or entry.tag in _RESUBMISSION_TAGS:
            before, latest = latest, _replace_papers(latest, sent, entry)
            sent |= latest
            new = tuple(one for one in entry.attachments if _identify(one) in latest - before)
            mending = Mending(mending.returned, sealed, new) if mending and entry.tag in _RESUBMISSION_TAGS else None
    replaced = tuple(one for one in reversed(case.dossier) if _identify(one) in sent - latest)
    return DossierVersions(tuple(one for one in case.dossier if one not in replaced), replaced, mending)


def _replace_papers(latest: set[tuple[str, str]], sent: set[tuple[str, str]], entry: Entry) -> set[tuple[str, str]]:
    result = set(latest)
    for kind in {one.kind for one in entry.attachments}:
        given = {_identify(one) for one in entry.attachments if one.kind == kind}
        standing = {one for one in latest if one[0] == kind}
        # Version 1.1 attached every earlier file of a kind that the unit did not touch.
        if not standing <= given <= sent:
            result = (result - standing) | given
    return result


def _identify(paper: DocumentReference) -> tuple[str, str]:
    return paper.kind, paper.sha256
