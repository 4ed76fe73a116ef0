"""Consent history from a model's audit entries: who withdrew, and which papers no longer count."""

from collections.abc import Iterable, Sequence

from suyton.domain.audit import Entry
from suyton.domain.errors import ConsentPaperWithdrawn
from suyton.domain.name_matching import canonicalize_name, is_same_name

RECORDED = "unit:consent:recorded"
WITHDRAWN = "unit:consent:withdrawn"


def list_withdrawn_consents(entries: Iterable[Entry]) -> tuple[str, ...]:
    """List the people who withdrew their consent and have not given it again."""
    last_entry_by_person = {
        canonicalize_name(entry.facts["person"]): entry
        for entry in entries
        if entry.tag in {RECORDED, WITHDRAWN} and "person" in entry.facts
    }
    return tuple(entry.facts["person"] for entry in last_entry_by_person.values() if entry.tag == WITHDRAWN)


def check_consent_paper_is_new(consent_entry: Entry, earlier_entries: Sequence[Entry]) -> None:
    """Raise ConsentPaperWithdrawn if a consent form is entered again after a withdrawal of consent.

    The withdrawal may be by this person, or by anyone for whom the same form was entered before.
    """
    name = consent_entry.facts["person"]
    form_hashes = {file.sha256 for file in consent_entry.attachments}
    names_with_same_form: list[str] = []
    for entry in earlier_entries:
        entry_name = entry.facts.get("person", "")
        if entry.tag == RECORDED and form_hashes & {file.sha256 for file in entry.attachments}:
            names_with_same_form.append(entry_name)
        elif entry.tag == WITHDRAWN and names_with_same_form:
            signer_names = (name, *names_with_same_form)
            if any(is_same_name(entry_name, signer_name) for signer_name in signer_names):
                raise ConsentPaperWithdrawn(name=entry_name)
