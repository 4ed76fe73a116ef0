"""The beginning of a province's year: blocs get their leaders and open rounds, units propose."""

from collections.abc import Iterator
from datetime import date, datetime
from itertools import chain
from typing import Any

from suyton.client import Json
from suyton.demo.bloc_story import SCORING_TIME
from suyton.demo.dossiers import Dossier, Fate, route
from suyton.demo.player import case_of, from_now
from suyton.demo.staff import Staff
from suyton.domain.calendar import HANOI
from suyton.domain.names import fold_for_search

ORDER = "“Huân chương Lao động” hạng Ba"
INITIATIVE = "initiative"


def open_round(staff: Staff, bloc_id: str) -> list[str]:
    """Open a bloc's round and assign its cross-checks, as its leader. Return the members."""
    of_year = _year_of(staff, bloc_id)
    leader, members = staff.of_unit(of_year["leader_unit_id"]), of_year["member_unit_ids"]
    body = {"bloc_id": bloc_id, "year": staff.year, "scores_due_at": from_now(SCORING_TIME)}
    staff.once(leader, "/rounds", bloc_id, body)
    ring = zip(members, [*members[1:], members[0]], strict=True)
    checks = [{"unit_id": unit, "by_unit_id": by} for unit, by in ring]
    staff.once(leader, f"/rounds/{staff.year}.{bloc_id}/checks", "", {"checks": checks})
    return list(members)


def _year_of(staff: Staff, bloc_id: str) -> Json:
    """Return the bloc's members and leaders for the year, rotating the leaders if it has none."""
    last: Json = {}
    for last in staff.player.read(staff.office, f"/blocs/{bloc_id}")["years"]:
        if last["year"] == staff.year:
            return last
    others = [one for one in last["member_unit_ids"] if one != last["deputy_unit_id"]]
    leaders = {"leader_unit_id": last["deputy_unit_id"], "deputy_unit_id": others[-1]}
    staff.once(staff.office, f"/blocs/{bloc_id}/years/{staff.year}/leaders", "", leaders)
    return last | leaders


def propose(staff: Staff, dossier: Dossier) -> str:
    """Submit a dossier as its unit, and return the nomination's id."""
    login, claim = staff.of_unit(dossier.unit_id), dossier.claim
    award = staff.awards[claim.award_id]
    way = route(award, claim.kind, within=bool(dossier.subject_name))
    is_first_in_bloc = way["stations"][0] == "bloc"
    body = {
        "unit_id": dossier.unit_id,
        "award_id": claim.award_id,
        "year": staff.year,
        "round_id": staff.round_of[dossier.unit_id] if is_first_in_bloc else "",
        "kind": claim.kind,
        "subject_kind": claim.subject_kind,
        "ground_id": claim.ground_id,
        "state_order": ORDER if award["decided_by"] == "president" else "",
        "summary": dossier.deed,
        "dossier": [
            staff.hand_in_report(login, dossier) if kind == "achievement_report" else staff.paper(login, kind)
            for kind in _papers(award, way, claim.ground_id)
        ],
        **_subject(dossier, by_decision=way["stations"][-1] == "decision"),
        **_achievement(staff.year, dossier, award),
    }
    return case_of(staff.once(login, "/nominations", str(dossier.number), body))


def _papers(award: Json, way: Json, ground_id: str) -> Iterator[str]:
    evidence = [ground["evidence"] for ground in award["grounds"] if ground["id"] == ground_id]
    yield from dict.fromkeys([*(way["dossier"] or award["dossier"]), *chain(*evidence)])


def code_subject(dossier: Dossier) -> str:
    """Return the id of the dossier's subject; empty for the unit itself."""
    name = dossier.subject_name
    return "-".join(fold_for_search(f"{dossier.unit_id} {name}").split()) if name else ""


def _subject(dossier: Dossier, *, by_decision: bool) -> Json:
    """Return the subject's fields, or none for the unit itself.

    If a later decision is to correct the name, one character is dropped from it.
    """
    name = dossier.subject_name
    # Parts, villages and enterprises have several dossiers, which must agree with their record.
    is_person = dossier.claim.subject_kind in {"individual", "household"}
    is_wrong = by_decision and is_person and dossier.fate is Fate.CORRECTED
    typed = name[:-2] + name[-1:] if is_wrong else name
    return {"subject_id": code_subject(dossier), "subject_name": typed} if name else {}


def _achievement(year: int, dossier: Dossier, award: Json) -> dict[str, Any]:
    """Return the fields of the achievement: one deed, a movement's period, or initiatives."""
    conditions = [*award["requirements"], *(c for g in award["grounds"] for c in g["conditions"])]
    match dossier.claim.kind:
        case "sudden":
            day = min(date(year, 11, dossier.number % 28 + 1), datetime.now(HANOI).date())
            text = f"{dossier.deed}, ngày {day:%d/%m/%Y}"
            return {"achievement": text, "achieved_from": str(day), "achieved_to": str(day)}
        case "movement":
            first, last = date(year - 4, 1, 1), date(year, 10, 31)
            return {"achieved_from": first.isoformat(), "achieved_to": last.isoformat()}
        case "merit" if any(one["measure"] == INITIATIVE for one in conditions):
            return {"initiatives": [f"{dossier.unit_id}-{year}-{dossier.number}"]}
    return {}
