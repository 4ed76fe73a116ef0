"""Consent history from a model's audit entries: who withdrew, and which papers no longer count."""

from collections.abc import Iterable, Sequence

from suyton.domain.audit import Entry
from suyton.domain.errors import ConsentPaperWithdrawn
from suyton.domain.names import canonicalize_name, is_same_name

RECORDED = "unit:consent:recorded"
WITHDRAWN = "unit:consent:withdrawn"


def list_withdrawn_consents(entries: Iterable[Entry]) -> tuple[str, ...]:
    """List the people who withdrew their consent and have not given it again."""
    last = {
        canonicalize_name(one.facts["person"]): one
        for one in entries
        if one.tag in {RECORDED, WITHDRAWN} and "person" in one.facts
    }
    return tuple(one.facts["person"] for one in last.values() if one.tag == WITHDRAWN)


def check_consent_paper_is_new(consent: Entry, earlier: Sequence[Entry]) -> None:
    """Raise ConsentPaperWithdrawn if a consent form is entered again after a withdrawal of consent.

    The withdrawal may be by this person, or by anyone for whom the same form was entered before.
    """
    name = consent.facts["person"]
    given = {paper.sha256 for paper in consent.attachments}
    entered_for: list[str] = []
    for one in earlier:
        person = one.facts.get("person", "")
        if one.tag == RECORDED and given & {paper.sha256 for paper in one.attachments}:
            entered_for.append(person)
        elif (
            one.tag == WITHDRAWN and entered_for and any(is_same_name(person, known) for known in (name, *entered_for))
        ):
            raise ConsentPaperWithdrawn(name=person)
