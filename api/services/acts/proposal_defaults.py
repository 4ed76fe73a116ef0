"""Defaults for the fields that a proposal omits."""

from collections.abc import Collection
from dataclasses import replace
from datetime import UTC, datetime

from suyton.adapters.persistence.database import Database
from suyton.domain.authority import Actor, Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import BlocTakesNone, UnitNeeded
from suyton.domain.names import is_same_name
from suyton.domain.nomination.candidature import Candidature, begins_in_bloc, with_default_kinds
from suyton.domain.record.carrying import new_subject_id
from suyton.domain.round.bloc_round import TAKES_NOMINATIONS
from suyton.ports import Rulebooks


def fill_proposal_defaults(
    database: Database, rulebooks: Rulebooks, actor: Actor, wanted: Candidature, unsaid: Collection[str]
) -> Candidature:
    """Fill in the fields that a proposal omits.

    The defaults are the actor's only unit, the current year or the bloc's open round, the award's
    only options, and the subject with the given name in the unit's records.

    Raises UnitNeeded, BlocTakesNone, AwardUnknown, RouteUnknown or UnitsAlone.
    """
    now = datetime.now(UTC)
    today = now.astimezone(HANOI).date()
    units = actor.scopes(Role.UNIT_OFFICER, now)
    if not wanted.unit_id:
        if len(units) != 1:
            raise UnitNeeded(units=", ".join(units))
        wanted = replace(wanted, unit_id=units[0])
    year = wanted.year or today.year
    if wanted.unit_id not in units or wanted.round_id:
        return replace(wanted, year=year)  # reveal nothing to an unauthorised user
    records = database.records
    rules = rulebooks.in_force(records.province_of(wanted.unit_id).id)
    rule = rules.for_case(wanted.kind, year, today).award(wanted.award_id)
    unit_name = records.unit_histories().of(wanted.unit_id).name_on(today)
    wanted = _name_subject(database, with_default_kinds(wanted, rule, unsaid), unit_name)
    if not begins_in_bloc(wanted, rule):
        return replace(wanted, year=year)
    for one in records.rounds_under_way(records.rounds_of([wanted.unit_id])):
        if one.stage in TAKES_NOMINATIONS and wanted.year in {0, one.year}:
            return replace(wanted, round_id=one.id, year=one.year)
    raise BlocTakesNone(unit=unit_name, award=wanted.award_id)


def _name_subject(database: Database, candidature: Candidature, unit_name: str) -> Candidature:
    """Fill in the subject's id or name, if only one is given."""
    unit_id, subject_id, name = (candidature.unit_id, candidature.subject_id, candidature.subject_name)
    if name and not subject_id:
        subject_id, name = whom(database, unit_id, unit_name, name)
    elif subject_id and not name:
        of_unit = database.subject_records.subjects_of(unit_id)
        name = next((one.name for one in of_unit if one.id == subject_id), "")
    return replace(candidature, subject_id=subject_id, subject_name=name)


def whom(database: Database, unit_id: str, unit_name: str, typed: str) -> tuple[str, str]:
    """Resolve a typed name to a subject's id and name; both are empty for the unit itself.

    Within a unit a name identifies one record. An unknown name gets a new id.
    """
    name = " ".join(typed.split())
    if not name or is_same_name(name, unit_name):
        return "", ""
    of_unit = database.subject_records.subjects_of(unit_id)
    known = next((one for one in of_unit if is_same_name(name, one.name)), None)
    if known is not None:
        return ("", "") if known.id == unit_id else (known.id, known.name)
    return new_subject_id(unit_id, name), name
