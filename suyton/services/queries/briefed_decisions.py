"""Loads decisions as their reviewers, signer and records clerk are shown them: today's words, prizes and warnings."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cache

from suyton.adapters.persistence.database import Database
from suyton.domain.decision.changes_since_reading import hash_decision_content
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.signer_briefing import Briefing
from suyton.domain.decision.state import Decision
from suyton.domain.hashing import hash_text
from suyton.domain.last_reading import Reading, hash_warning
from suyton.domain.working_days import to_local_date
from suyton.papers.decision import list_usual_copy_recipients
from suyton.papers.issuing_office import IssuingOffice
from suyton.services.papers.decisions import add_expected_prizes
from suyton.services.papers.dependencies import PaperSources, Reader
from suyton.services.queries.signer_briefings import (
    DecisionWarning,
    list_decision_warnings,
    list_redraft_warnings,
    load_briefings,
)
from suyton.services.texts.briefing_text import format_unusual_fact
from suyton.wording import Language, Wording

NUMBERING_WARNING_CODES = frozenset({"number_missing", "next_number_unconfirmed"})
"""Numbering refuses for these, and its form asks for what is missing."""


@dataclass(frozen=True)
class BriefingWarning:
    """Something to weigh before approving."""

    code: str
    """Its kind, such as `negative_opinion` or `wage_changed`. A later release may add others."""
    nomination_id: str | None
    """The nomination that it concerns; null if it concerns the whole decision."""
    text: str
    """The warning in the caller's language."""
    earlier_draft_id: str | None = None
    """The draft that came back, and with which it compares this one; otherwise null."""


@dataclass(frozen=True)
class OfficeWords:
    """What a decision prints from its province's settings."""

    issuer: str
    """The body in the letterhead."""
    place: str
    """The place of issue."""
    authority: str
    """Who decides."""
    legal_bases: tuple[str, ...]
    """Those that are in force today."""
    proposed_by: str
    """The title of the standing body's head."""
    carried_out_by: tuple[str, ...]
    """Who must carry the decision out, besides those whom it names."""
    copies_to: tuple[str, ...]
    """Who gets a copy."""


@dataclass(frozen=True)
class BriefedDecision:
    decision: Decision
    """A draft has the names and prizes that a signature would print now."""
    briefing: Briefing
    decision_warnings: tuple[DecisionWarning, ...]
    office_words: OfficeWords | None
    """None once the decision is signed, because its PDF then has them."""

    @property
    def warnings_to_weigh(self) -> list[DecisionWarning]:
        return [warning for warning in self.decision_warnings if warning.code not in NUMBERING_WARNING_CODES]

    @property
    def is_unusual(self) -> bool:
        return bool(self.warnings_to_weigh or self.briefing.unusual_counts)

    def format_warnings(self, wording: Wording, language: Language) -> tuple[BriefingWarning, ...]:
        """List the warnings about the whole decision, and then those about each recipient, the gravest first."""
        warnings = []
        for warning in self.decision_warnings:
            text = wording.format_message(language, warning.message_key, **warning.facts)
            warnings.append(BriefingWarning(warning.code, None, text, warning.earlier_draft_id))
        for recipient_briefing in self.briefing.unusual_first:
            nomination_id = recipient_briefing.recipient.nomination_id
            for fact in recipient_briefing.unusual_facts:
                text = format_unusual_fact(wording, language, fact)
                warnings.append(BriefingWarning(fact.kind.value, nomination_id, text))
        return tuple(warnings)

    def to_reading(self, wording: Wording) -> Reading:
        words = {hash_decision_content(self.decision)}
        if self.office_words:
            words.add(hash_text(repr(self.office_words)))
        return Reading(self.decision.revision, frozenset(words), frozenset(self._map_texts_by_hash(wording, "vi")))

    def describe_unseen(self, shown: Reading, wording: Wording, language: Language) -> Iterator[str]:
        """Describe the words, warnings and remarks that are new since this reading."""
        if hash_decision_content(self.decision) not in shown.words:
            yield wording.format_message(language, "page.briefing.words_changed")
        if (office := self.office_words) and hash_text(repr(office)) not in shown.words:
            texts = [office.issuer, office.place, office.authority, *office.legal_bases, office.proposed_by]
            texts += [*office.carried_out_by, *office.copies_to]
            yield wording.format_message(language, "page.briefing.office_changed", words="; ".join(texts))
        for warning_hash, text in self._map_texts_by_hash(wording, language).items():
            if warning_hash not in shown.warnings:
                yield text

    def _map_texts_by_hash(self, wording: Wording, language: Language) -> dict[str, str]:
        """Map the hashes of the remarks and of the warnings to weigh, which are the same in every language."""
        texts_by_hash = {hash_warning("remark", remark): remark for remark in self.decision.review.remarks}
        shown_warnings = self.format_warnings_with_names(wording, language)
        for warning, shown_warning in zip(self.format_warnings(wording, "vi"), shown_warnings, strict=True):
            if warning.code not in NUMBERING_WARNING_CODES:
                texts_by_hash[hash_warning(warning.code, f"{warning.nomination_id} {warning.text}")] = (
                    shown_warning.text
                )
        return texts_by_hash

    def format_warnings_with_names(self, wording: Wording, language: Language) -> list[BriefingWarning]:
        """List the warnings, each beginning with the recipient whom it concerns."""
        labels_by_id = {
            briefing.recipient.nomination_id: briefing.label for briefing in self.briefing.recipient_briefings
        }
        return [
            replace(warning, text=f"{labels_by_id[warning.nomination_id]}. {warning.text}")
            if warning.nomination_id
            else warning
            for warning in self.format_warnings(wording, language)
        ]


def load_briefed_decisions(
    database: Database,
    sources: PaperSources,
    reader: Reader,
    stored_decisions: Sequence[Decision],
    *,
    is_shown: bool = True,
) -> dict[str, BriefedDecision]:
    """Map the id of each decision whose briefing the reader may read to that briefing.

    Unless `is_shown`, the reader is not logged as having read a disciplinary measure.
    """
    priced_decisions = add_expected_prizes(sources, stored_decisions, reader.at)
    briefings_by_id = load_briefings(database, sources.rulebooks, reader, priced_decisions, is_shown=is_shown)

    get_actor = cache(database.accounts.get_actor)
    get_office = cache(sources.issuing_offices)
    briefed_decisions = {}
    for stored_decision, priced_decision in zip(stored_decisions, priced_decisions, strict=True):
        if briefing := briefings_by_id.get(stored_decision.id):
            signer_id = stored_decision.signer_id
            signer = reader.actor if reader.actor.account_id == signer_id else get_actor(signer_id)
            decision = _with_briefed_names(priced_decision, briefing)
            warnings = (
                *list_decision_warnings(database, sources, stored_decision, priced_decision, signer, reader.at),
                *list_redraft_warnings(decision, briefing.earlier_drafts),
            )
            office_words = _find_office_words(get_office(decision.province_id), decision, to_local_date(reader.at))
            briefed_decisions[decision.id] = BriefedDecision(decision, briefing, warnings, office_words)
    return briefed_decisions


def _find_office_words(office: IssuingOffice, decision: Decision, today: date) -> OfficeWords | None:
    if decision.stage is not DecisionStage.IN_SIGNING:
        return None
    return OfficeWords(
        issuer=" ".join(office.committee.lines),
        place=office.place,
        authority=office.authority,
        legal_bases=tuple(office.list_legal_basis_texts(today)),
        proposed_by=office.standing_body.full_head_title,
        carried_out_by=office.carried_out_by,
        copies_to=decision.copies_to or list_usual_copy_recipients(decision.kind, office),
    )


def _with_briefed_names(decision: Decision, briefing: Briefing) -> Decision:
    recipients_by_id = {brief.recipient.nomination_id: brief.recipient for brief in briefing.recipient_briefings}
    recipients = (recipients_by_id.get(recipient.nomination_id, recipient) for recipient in decision.recipients)
    return replace(decision, recipients=tuple(recipients))
