"""Separates a dossier's current papers from replaced ones, and finds the unit's changes after a return.

A dossier keeps every file that the unit has not removed, so its audit entries say which of them were replaced.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.undo_links import UndoLinks

PaperId = tuple[str, str]
"""A paper's kind and hash."""

ADDED_FACT = "added_to"
"""The audit fact with the kind of paper whose new files joined the earlier ones and did not replace them."""
REMOVED_FACT = "removed_files"
"""The audit fact with the ids of the files that a resubmission took out of the dossier."""

_PROPOSAL_TAGS = list_audit_tags(NominationAct.PROPOSE)
_RESUBMISSION_TAGS = list_audit_tags(NominationAct.RESUBMIT)
_RETURN_TAGS = list_audit_tags(NominationAct.RETURN, NominationAct.REFUSE)


@dataclass(frozen=True)
class DossierReturn:
    """The last return of a dossier, and the unit's answer if it has sent one."""

    returned: SealedEntry
    resubmitted: SealedEntry | None = None
    new_papers: tuple[DocumentReference, ...] = ()
    removed_papers: tuple[DocumentReference, ...] = ()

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
    """Newest first, after those that the unit removed."""
    last_return: DossierReturn | None
    sent_by_unit: tuple[DocumentReference, ...]
    """The current papers without those that the bloc or an office added."""


def sort_dossier_versions(case: Nomination, entries: Sequence[SealedEntry]) -> DossierVersions:
    """Separate a dossier's current papers from those that the unit replaced. ``entries`` must be in order."""
    links = UndoLinks(entries)
    sent: set[PaperId] = set()
    latest: set[PaperId] = set()
    added_by_others: set[PaperId] = set()
    attached: dict[PaperId, DocumentReference] = {}
    removed: list[DocumentReference] = []
    last_return = None
    for sealed in (one for one in entries if not links.get_link(one).undone_by):
        entry = sealed.entry
        if entry.tag in _RETURN_TAGS:
            last_return = DossierReturn(sealed)
        elif entry.tag in _PROPOSAL_TAGS or entry.tag in _RESUBMISSION_TAGS:
            # Version 1.1 attached the bloc's papers to the unit's resubmission too.
            given = {_identify(one) for one in entry.attachments} - added_by_others
            attached |= {_identify(one): one for one in entry.attachments}
            gone = list_removed_papers(entry)
            added = {one for one in given if one[0] == entry.facts.get(ADDED_FACT)}
            before = latest
            latest = (_replace_papers(latest, sent, given - added) | added) - {*gone}
            sent = (sent | latest) - {*gone}
            just_removed = tuple(attached[one] for one in gone if one in attached)
            removed = [*just_removed, *removed] if entry.tag in _RESUBMISSION_TAGS else []
            new = tuple(one for one in entry.attachments if _identify(one) in latest - before)
            last_return = (
                DossierReturn(last_return.returned, sealed, new, just_removed)
                if last_return and entry.tag in _RESUBMISSION_TAGS
                else None
            )
        else:
            added_by_others |= {_identify(one) for one in entry.attachments} - sent
    replaced = (
        *(one for one in dict.fromkeys(removed) if _identify(one) not in sent),
        *(one for one in reversed(case.dossier) if _identify(one) in sent - latest),
    )
    own = tuple(one for one in case.dossier if _identify(one) in latest)
    return DossierVersions(tuple(one for one in case.dossier if one not in replaced), replaced, last_return, own)


def build_file_id(paper: DocumentReference) -> str:
    """Build the id of a file in a dossier, where one file may stand for two kinds of paper."""
    return f"{paper.kind}:{paper.sha256}"


def parse_file_ids(text: str) -> list[PaperId]:
    return re.findall(r"(.*?):([0-9a-f]{64})(?:, |$)", text)


def list_removed_papers(entry: Entry) -> list[PaperId]:
    return parse_file_ids(entry.facts.get(REMOVED_FACT, ""))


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
