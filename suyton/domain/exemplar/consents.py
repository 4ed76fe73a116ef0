"""Consent history from a model's audit entries: who withdrew, and which papers no longer count."""

from collections.abc import Iterable, Sequence

from suyton.domain.audit import Entry
from suyton.domain.errors import ConsentPaperWithdrawn
from suyton.domain.names import canonicalize_name, is_same_name

RECORDED, WITHDRAWN = "unit:consent:recorded", "unit:consent:withdrawn"


def list_withdrawn_consents(entries: Iterable[Entry]) -> tuple[str, ...]:
    """List the people who withdrew their consent and have not given it again."""
    last = {
        canonicalize_name(one.facts["person"]): one
        for one in entries
        if one.tag in {RECORDED, WITHDRAWN} and "person" in one.facts
    }
    return tuple(one.facts["person"] for one in last.values() if one.tag == WITHDRAWN)


def check_consent_paper_is_new(consent: Entry, earlier: Sequence[Entry]) -> None:
    """Refuse a consent form that was already on file when that person withdrew consent."""
    name, on_file = consent.facts["person"], set[str]()
    given = {paper.sha256 for paper in consent.attachments}
    for one in earlier:
        if one.tag == RECORDED:
            on_file |= {paper.sha256 for paper in one.attachments}
        elif one.tag == WITHDRAWN and is_same_name(one.facts.get("person", ""), name) and given & on_file:
            raise ConsentPaperWithdrawn(name=name)
