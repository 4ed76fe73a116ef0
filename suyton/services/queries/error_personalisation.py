"""Fits a refusal's facts to its reader: names instead of ids, and the reader's own roles."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.errors import Unknown
from suyton.domain.roles_and_permissions import UNIT_LEVEL_ROLES, Actor, Role
from suyton.services.texts.finding_text import format_refusal_facts
from suyton.services.visibility import check_may_view_person, compute_visibility, may_read_unit_data
from suyton.wording import Language, Wording

ID_FACT_KEYS = frozenset({"nomination", "round", "holder", "subject"})
"""Keys of refusal facts that may hold the id of a case or a person."""
REUSE_FACT_KEYS = frozenset({"achievement", "initiative"})
"""With these keys the nomination may be another unit's, which must not be named."""


def format_refusal(
    database: Database,
    wording: Wording,
    language: Language,
    code: str,
    facts: Mapping[str, str],
    reader: Actor,
    at: datetime,
) -> str:
    facts = replace_ids_with_names(database, wording, language, add_reader_roles(facts, reader, at), reader, at)
    return wording.format_message(language, f"error.{code}", **format_refusal_facts(wording, language, facts))


def add_reader_roles(facts: Mapping[str, str], reader: Actor, at: datetime) -> dict[str, str]:
    """If a refusal names the ``roles`` that may act, choose the message that says what the reader lacks."""
    if not facts.get("roles"):
        return dict(facts)

    reader_roles = [role for role in Role if role in facts["roles"].split(", ") and reader.scopes(role, at)]
    if not reader_roles:
        variant = "other_role"
    elif UNIT_LEVEL_ROLES.issuperset(reader_roles):
        variant = "other_unit"
    else:
        variant = "other_body"
    return {"variant": variant, "own_roles": ", ".join(reader_roles), **facts}


def replace_ids_with_names(
    database: Database, wording: Wording, language: Language, facts: Mapping[str, str], reader: Actor, at: datetime
) -> dict[str, str]:
    """Replace the ids in a refusal's facts with names, but only those that the reader may see."""
    named_facts = dict(facts)
    if not ID_FACT_KEYS & facts.keys():
        return named_facts

    queries = database.case_queries
    visibility = compute_visibility(queries, reader, at)
    if "nomination" in facts:
        chain = f"nomination:{facts['nomination']}"
        name = _format_nomination_name(database, wording, language, chain, visibility)
        if name and "initiative" in facts:
            named_facts["initiative"] = _get_initiative_name(database, facts, visibility)
        fallback_name = wording.format_message(language, "named.other") if REUSE_FACT_KEYS & facts.keys() else ""
        named_facts["nomination"] = name or fallback_name or facts["nomination"]

    if facts.get("subject", "").startswith("nomination:"):
        name = _format_nomination_name(database, wording, language, facts["subject"], visibility)
        named_facts["subject"] = name or wording.get_label(language, "noun", "nomination")

    with suppress(Unknown):
        if "round" in facts:
            round_ = queries.get_round(facts["round"])
            named_facts["round"] = wording.format_message(
                language, "page.round.title", bloc=round_.bloc_name, year=round_.year
            )
        if "holder" in facts:
            person = database.people.get_person(facts["holder"])
            check_may_view_person(queries, reader, person, at)
            named_facts["holder"] = person.name
    return named_facts


def _format_nomination_name(
    database: Database, wording: Wording, language: Language, chain: str, visibility: Visibility
) -> str:
    """Return a nomination's display name, or "" if the reader may not see it."""
    search_result = database.case_queries.find_case_titles_and_facts([chain], visibility).get(chain)
    if search_result is None:
        return ""
    return wording.format_message(language, "named.nomination", name=search_result.title, **search_result.details)


def _get_initiative_name(database: Database, facts: Mapping[str, str], visibility: Visibility) -> str:
    """Return the initiative's name, or its id if the reader may not see the nominee's record."""
    initiative_id = facts["initiative"]
    nomination = database.case_queries.get_nomination(facts["nomination"])
    if not may_read_unit_data(visibility, nomination.record_unit_id):
        return initiative_id
    record = database.subject_records.record(nomination.honoured_id, None, visibility.record_unit_ids)
    return next((initiative.name for initiative in record.initiatives if initiative.id == initiative_id), initiative_id)
