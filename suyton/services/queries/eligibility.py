"""Judges a nomination's eligibility for one reader, and builds the API's response."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.nomination.appraisal import (
    Evidence,
    Judgement,
    build_evidence_query,
    judge_nomination_eligibility,
    judge_without_record,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.record import Answer, Fact, FactKind, Finding
from suyton.domain.rules.rulebook import Rulebook
from suyton.services.queries.warning_model import WarningShown
from suyton.services.record_visibility import log_verdict_read, redact_holds_in_subject_record
from suyton.services.texts.finding_text import format_finding, format_what_would_change_finding
from suyton.services.visibility import may_read_unit_data
from suyton.wording import Language, Wording


@dataclass(frozen=True)
class FindingShown:
    """One rule applied to the case, in the reader's language."""

    rule: str
    ground: str
    """The ground it belongs to; empty for a rule that applies to every ground."""
    answer: Answer
    sentence: str
    source: str
    confirmed: bool
    """Whether the source was checked against a text of the instrument."""
    used: tuple[str, ...]
    """The recorded facts that the rule used."""
    would_change: tuple[str, ...]
    """The papers or facts that would change the finding."""


@dataclass(frozen=True)
class AllowedValue:
    """One of the values that a missing fact can have."""

    value: str
    """What to send as `value`."""
    label: str
    """The value in words."""


@dataclass(frozen=True, kw_only=True)
class ConfirmableFact:
    """A fact that the appraiser can confirm by naming it in `proven` of the appraisal."""

    key: str
    """What to send as `key`: the id of a declared fact, or the code of a missing one, such as `rating:2026`."""
    kind: FactKind
    description: str
    """The fact in words, as the appraisal form shows it."""
    content: Fact | None = None
    """What was declared; null for a missing fact, which the pass puts on the record."""
    needs_value: bool = False
    """Whether the appraiser must send a `value`: a rating, a share or a count."""
    allowed_values: tuple[AllowedValue, ...] | None = None
    """The values of a rating; null for any other fact."""
    value_hint: str | None = None
    """How to write a share (`21/30`) or a count (`3`), in words; null for any other fact."""
    evidence_href: str | None
    """The path of the paper that it was declared with or, for a missing fact, that the pass records as its evidence."""
    is_evidence_replaced: bool = False
    """Whether the unit has since replaced that paper in the dossier."""
    is_disputed: bool = False
    """Whether it denies a condition, or another fact on the record contradicts it."""
    is_routine: bool
    """Whether a pass in bulk offers it: it is undisputed, its evidence is not lacking or replaced, it needs no value,
    and nothing that was declared makes the case fail. The appraiser still answers for it."""


@dataclass(frozen=True)
class EligibilityShown:
    """The current verdict on a nomination. It is not binding before the appraisal."""

    nomination_id: str
    pack_id: str
    answer: Answer
    ground: str
    """The ground that is met, or comes closest."""
    findings: tuple[FindingShown, ...]
    possible_duplicates: tuple[Subject, ...] = ()
    """Other records that may be the nominee's, whose facts count only once joined. Only for the central offices."""
    confirmable: tuple[ConfirmableFact, ...] = ()
    """The facts that the pass can confirm. Only for the standing body, during the appraisal."""
    warnings: tuple[WarningShown, ...] = ()
    """All that the appraisal page warns of besides the findings, such as a hold, a namesake, a copied report or an
    exceeded allowance. Only for the standing body, during the appraisal."""


def judge_eligibility_for_reader(
    database: Database,
    nomination: Nomination,
    rulebook: Rulebook,
    at: datetime,
    visibility: Visibility,
    *,
    visible_evidence: Evidence | None = None,
) -> Judgement:
    """Judge eligibility from the nominee's record, as redacted for this reader.

    If the record has a disciplinary measure, log who read it. To judge the same case on another ground, pass the
    first judgement's evidence as ``visible_evidence``.
    """
    if nomination.home_unit_id and not may_read_unit_data(visibility, nomination.home_unit_id):
        return judge_without_record(nomination, rulebook, at)
    if visible_evidence:
        return judge_nomination_eligibility(nomination, visible_evidence, rulebook, at)

    evidence = database.subject_records.evidence(build_evidence_query(nomination), visibility.record_unit_ids)
    if visibility.reader:
        log_verdict_read(database, evidence.record, *visibility.reader)

    visible_evidence = replace(evidence, record=redact_holds_in_subject_record(evidence.record, visibility))
    if not visibility.can_read_whole_province(nomination.province_id):
        visible_evidence = replace(visible_evidence, namesake_awards=(), is_namesake_rewarded=False)
    return judge_nomination_eligibility(nomination, visible_evidence, rulebook, at)


def build_eligibility_response(
    nomination: Nomination, judgement: Judgement, wording: Wording, language: Language
) -> EligibilityShown:
    verdict = judgement.verdict
    return EligibilityShown(
        nomination_id=nomination.id,
        pack_id=nomination.pack_id,
        answer=verdict.answer,
        ground=verdict.ground_id,
        findings=tuple(_translate_findings_for_display(verdict.findings, wording, language)),
    )


def _translate_findings_for_display(
    findings: tuple[Finding, ...], wording: Wording, language: Language
) -> Iterator[FindingShown]:
    for finding in findings:
        changes = (format_what_would_change_finding(wording, language, change) for change in finding.would_change)
        yield FindingShown(
            rule=finding.rule_id,
            ground=finding.ground_id,
            answer=finding.answer,
            sentence=format_finding(wording, language, finding.code, dict(finding.facts)),
            source=finding.source,
            confirmed=finding.confirmed,
            used=finding.used,
            would_change=tuple(dict.fromkeys(changes)),
        )
