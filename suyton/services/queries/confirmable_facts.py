"""Loads the facts that an appraiser can confirm."""

from datetime import datetime

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.errors import Unknown
from suyton.domain.nomination.appraisal import Judgement
from suyton.domain.nomination.history.dossier_versions import sort_dossier_versions
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.confirmable_facts import OpenConditions
from suyton.domain.record.declared_facts import is_disputed
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.fact_acts import RecordedFact
from suyton.domain.record.record import FactKind, RatingLevel
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.rules.rulebook import Rulebook
from suyton.services.queries.eligibility import AllowedValue, ConfirmableFact
from suyton.services.record_visibility import get_visible_subject_facts
from suyton.services.texts.record_fact_text import describe_fact
from suyton.wording import Language, Wording

_VALUE_HINT_KEYS: dict[str, str] = {
    FactKind.SHARE: "fault.fact_value_unreadable",
    FactKind.MEMBER_HONOURS: "fault.fact_count_unreadable",
}


def is_appraiser(actor: Actor, case: Nomination, at: datetime) -> bool:
    return case.stage is NominationStage.IN_APPRAISAL and actor.holds(Role.STANDING_OFFICER, case.standing_body_id, at)


def load_record_facts(database: Database, visibility: Visibility, case: Nomination) -> tuple[RecordedFact, ...]:
    """Load the facts on the nominee's record; none if the reader may read no such record."""
    try:
        return tuple(get_visible_subject_facts(database.subject_records, case.honoured_id, visibility).facts)
    except Unknown:
        return ()


def load_open_conditions(
    database: Database, visibility: Visibility, case: Nomination, rulebook: Rulebook, judgement: Judgement, at: datetime
) -> OpenConditions:
    dossier = sort_dossier_versions(case, database.case_queries.list_chain_entries(case.chain))
    return OpenConditions(case, rulebook, judgement, load_record_facts(database, visibility, case), dossier, at)


def list_confirmable_facts(
    conditions: OpenConditions, wording: Wording, language: Language, documents_path: str
) -> tuple[ConfirmableFact, ...]:
    """List what the appraisal form offers: the declared facts, then the missing ones."""
    declared_facts = [
        ConfirmableFact(
            key=fact.id,
            kind=fact.kind,
            description=describe_fact(wording, language, fact.content),
            content=fact.content,
            evidence_href=f"{documents_path}/{fact.evidence}" if fact.evidence else None,
            is_evidence_replaced=conditions.is_evidence_replaced(fact),
            is_disputed=is_disputed(fact, conditions.case_facts),
            is_routine=fact.id in conditions.routine_facts,
        )
        for fact in conditions.declared_facts.values()
    ]
    missing_facts = [
        _describe_missing_fact(conditions, code, wording, language, documents_path) for code in conditions.missing_codes
    ]
    return (*declared_facts, *missing_facts)


def _describe_missing_fact(
    conditions: OpenConditions, code: str, wording: Wording, language: Language, documents_path: str
) -> ConfirmableFact:
    kind, parts = parse_needed_fact_code(code)
    evidence = conditions.evidence_for_new_facts
    rating_levels = tuple(
        AllowedValue(level, wording.get_label(language, "rating_level", level)) for level in RatingLevel
    )
    hint_key = _VALUE_HINT_KEYS.get(kind)
    return ConfirmableFact(
        key=code,
        kind=FactKind(kind),
        description=wording.format_message(language, f"page.declare.{kind}", **parts),
        needs_value=kind != FactKind.ATTESTATION,
        allowed_values=rating_levels if kind == FactKind.RATING else None,
        value_hint=wording.format_message(language, hint_key) if hint_key else None,
        evidence_href=f"{documents_path}/{evidence.sha256}" if evidence else None,
        is_routine=code in conditions.routine_facts,
    )
