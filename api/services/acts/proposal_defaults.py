"""Defaults for the fields that a proposal omits."""

from collections.abc import Collection
from dataclasses import replace
from datetime import UTC, datetime

from suyton.adapters.persistence.database import Database
from suyton.domain.authority import Actor, Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import BlocTakesNone, UnitNeeded
from suyton.domain.names import is_same_name
from suyton.domain.nomination.candidature import Candidature, fill_in_only_allowed_kinds, route_begins_in_bloc
from suyton.domain.record.linking import build_person_subject_id
from suyton.domain.round.bloc_round import STAGES_TAKING_NOMINATIONS
from suyton.ports import Rulebooks


def fill_proposal_defaults(
    database: Database, rulebooks: Rulebooks, actor: Actor, candidature: Candidature, omitted: Collection[str]
) -> Candidature:
    """Fill in omitted fields; raise UnitNeeded, BlocTakesNone, AwardUnknown, RouteUnknown or UnitsAlone.

    The defaults are the actor's only unit, the current year or the bloc's open round, the award's only options, and the
    subject with the given name in the unit's records.
    """
    now = datetime.now(UTC)
    today = now.astimezone(HANOI).date()
    units = actor.scopes(Role.UNIT_OFFICER, now)
    if not candidature.unit_id:
        own_units = actor.without_inherited_roles().scopes(Role.UNIT_OFFICER, now)
        if len(own_units) != 1:
            raise UnitNeeded(units=", ".join(own_units))
        candidature = replace(candidature, unit_id=own_units[0])
    year = candidature.year or today.year
    if candidature.unit_id not in units or candidature.round_id:
        return replace(candidature, year=year)  # reveal nothing to an unauthorised user
    records = database.records
    rules = rulebooks.in_force(records.get_province_of_unit(candidature.unit_id).id)
    rule = rules.select_rulebook_for_case(candidature.kind, year, today).award(candidature.award_id)
    unit_name = records.get_unit_histories().get_history(candidature.unit_id).name_on(today)
    candidature = _fill_subject_id_and_name(database, fill_in_only_allowed_kinds(candidature, rule, omitted), unit_name)
    if not route_begins_in_bloc(candidature, rule):
        return replace(candidature, year=year)
    for one in records.list_open_rounds(records.list_round_ids_of_units_or_blocs([candidature.unit_id])):
        if one.stage in STAGES_TAKING_NOMINATIONS and candidature.year in {0, one.year}:
            return replace(candidature, round_id=one.id, year=one.year)
    raise BlocTakesNone(unit=unit_name, award=candidature.award_id)


def _fill_subject_id_and_name(database: Database, candidature: Candidature, unit_name: str) -> Candidature:
    unit_id, subject_id, name = (candidature.unit_id, candidature.subject_id, candidature.subject_name)
    if name and not subject_id:
        subject_id, name = resolve_subject_by_name(database, unit_id, unit_name, name)
    elif subject_id and not name:
        subjects = database.subject_records.subjects_of(unit_id)
        name = next((one.name for one in subjects if one.id == subject_id), "")
    return replace(candidature, subject_id=subject_id, subject_name=name)


def resolve_subject_by_name(database: Database, unit_id: str, unit_name: str, typed_name: str) -> tuple[str, str]:
    """Resolve a typed name to a unit's subject id and name: a new id if unknown, empty for the unit itself."""
    name = " ".join(typed_name.split())
    if not name or is_same_name(name, unit_name):
        return "", ""
    subjects = database.subject_records.subjects_of(unit_id)
    known = next((one for one in subjects if is_same_name(name, one.name)), None)
    if known is not None:
        return ("", "") if known.id == unit_id else (known.id, known.name)
    return build_person_subject_id(unit_id, name), name
