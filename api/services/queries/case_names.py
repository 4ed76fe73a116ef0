"""Replaces the ids of cases, initiatives and people in a refusal with readable names."""

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime

from api.services.visibility import check_staffed, may_read, visibility_of
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.authority import Actor
from suyton.domain.errors import Unknown
from suyton.wording import Language, Wording

CODED = frozenset({"nomination", "round", "holder", "subject"})
"""Keys of refusal facts that may hold the id of a case or a person."""
USED = frozenset({"achievement", "initiative"})
"""With these keys the nomination may be another unit's, which must not be named."""


def replace_ids_with_names(
    database: Database, wording: Wording, language: Language, facts: Mapping[str, str], reader: Actor, at: datetime
) -> dict[str, str]:
    """Return the facts with ids replaced by names, where the reader may see them."""
    named = dict(facts)
    if not CODED & facts.keys():
        return named
    records = database.records
    visibility = visibility_of(records, reader, at)
    if "nomination" in facts:
        chain = f"nomination:{facts['nomination']}"
        name = _name_nomination(database, wording, language, chain, visibility)
        if name and "initiative" in facts:
            named["initiative"] = _name_initiative(database, facts, visibility)
        other = wording.say(language, "named.other") if USED & facts.keys() else ""
        named["nomination"] = name or other or facts["nomination"]
    if facts.get("subject", "").startswith("nomination:"):
        name = _name_nomination(database, wording, language, facts["subject"], visibility)
        named["subject"] = name or wording.term(language, "noun", "nomination")
    with suppress(Unknown):
        if "round" in facts:
            round_ = records.round(facts["round"])
            named["round"] = wording.say(language, "page.round.title", bloc=round_.bloc_name, year=round_.year)
        if "holder" in facts:
            person = database.people.person(facts["holder"])
            check_staffed(records.provinces(), reader, person, at)
            named["holder"] = person.name
    return named


def _name_nomination(
    database: Database, wording: Wording, language: Language, chain: str, visibility: Visibility
) -> str:
    """Return a nomination's display name, or "" if the reader may not see it."""
    found = database.records.called([chain], visibility).get(chain)
    if found is None:
        return ""
    return wording.say(language, "named.nomination", name=found.title, **found.facts)


def _name_initiative(database: Database, facts: Mapping[str, str], visibility: Visibility) -> str:
    """Return the initiative's name from the nominee's record if readable, else its id."""
    code = facts["initiative"]
    user = database.records.nomination(facts["nomination"])
    if not may_read(visibility, user.unit_id):
        return code
    record = database.subject_records.record(user.honoured_id)
    return next((one.name for one in record.initiatives if one.id == code), code)
