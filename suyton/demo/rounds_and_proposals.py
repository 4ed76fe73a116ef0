"""The beginning of a province's year: blocs get their leaders and open rounds, units propose."""

from collections.abc import Iterator
from datetime import date, datetime
from itertools import chain
from typing import Any

from suyton.client import Json
from suyton.demo.act_player import extract_case_id, format_time_from_now
from suyton.demo.random_dossiers import Dossier, Fate, get_award_route
from suyton.demo.simulated_users import Staff
from suyton.demo.stories.bloc_story import SCORING_TIME
from suyton.domain.name_matching import fold_for_search
from suyton.domain.working_days import HANOI

ALLOWANCE_REASON = "Đơn vị chưa nhập đủ danh sách Lao động tiên tiến của năm."
"""A season has too few advanced workers for the cap on grassroots fighters."""
STATE_ORDER_NAME = "“Huân chương Lao động” hạng Ba"
INITIATIVE = "initiative"


def open_round_with_cross_checks(staff: Staff, bloc_id: str) -> list[str]:
    """Open the bloc's round, assign the cross-checks, and return the ids of its members."""
    bloc_year = _get_or_rotate_bloc_leaders(staff, bloc_id)
    leader_login = staff.get_unit_officer_login(bloc_year["leader_unit_id"])
    member_ids = bloc_year["member_unit_ids"]
    body = {"bloc_id": bloc_id, "year": staff.year, "scores_due_at": format_time_from_now(SCORING_TIME)}
    staff.perform_act_once(leader_login, "/rounds", bloc_id, body)

    neighbour_pairs = zip(member_ids, [*member_ids[1:], member_ids[0]], strict=True)
    checks = [{"unit_id": unit_id, "by_unit_id": checker_id} for unit_id, checker_id in neighbour_pairs]
    staff.perform_act_once(
        leader_login, f"/rounds/{staff.year}.{bloc_id}/checks", idempotency_suffix="", body={"checks": checks}
    )
    return list(member_ids)


def _get_or_rotate_bloc_leaders(staff: Staff, bloc_id: str) -> Json:
    """Return the year's members and leaders, rotating the leaders if it has none yet."""
    bloc_year: Json = {}  # after the loop, the last year listed
    for bloc_year in staff.player.fetch_json(staff.standing_officer_login, f"/blocs/{bloc_id}")["years"]:
        if bloc_year["year"] == staff.year:
            return bloc_year

    other_unit_ids = [unit_id for unit_id in bloc_year["member_unit_ids"] if unit_id != bloc_year["deputy_unit_id"]]
    leaders = {"leader_unit_id": bloc_year["deputy_unit_id"], "deputy_unit_id": other_unit_ids[-1]}
    staff.perform_act_once(
        staff.standing_officer_login,
        f"/blocs/{bloc_id}/years/{staff.year}/leaders",
        idempotency_suffix="",
        body=leaders,
    )
    return bloc_year | leaders


def submit_dossier(staff: Staff, dossier: Dossier) -> str:
    login = staff.get_unit_officer_login(dossier.unit_id)
    claim = dossier.claim
    award = staff.awards_by_id[claim.award_id]
    award_route = get_award_route(award, claim.kind, within=bool(dossier.subject_name))
    is_first_in_bloc = award_route["stations"][0] == "bloc"

    body = {
        "unit_id": dossier.unit_id,
        "award_id": claim.award_id,
        "year": staff.year,
        "round_id": staff.round_ids_by_unit_id[dossier.unit_id] if is_first_in_bloc else "",
        "kind": claim.kind,
        "subject_kind": claim.subject_kind,
        "ground_id": claim.ground_id,
        "state_order": STATE_ORDER_NAME if award["decided_by"] == "president" else "",
        "summary": dossier.deed,
        "allowance_reason": ALLOWANCE_REASON if claim.ground_id == "recognised_initiative" else "",
        "dossier": [
            staff.upload_achievement_report(login, dossier)
            if kind == "achievement_report"
            else staff.upload_shared_paper(login, kind)
            for kind in _list_required_papers(award, award_route, claim.ground_id)
        ],
        **_build_subject_fields(dossier, is_granted_by_decision=award_route["stations"][-1] == "decision"),
        **_build_achievement_fields(staff.year, dossier, award),
    }
    return extract_case_id(staff.perform_act_once(login, "/nominations", str(dossier.number), body))


def _list_required_papers(award: Json, award_route: Json, ground_id: str) -> Iterator[str]:
    evidence_kinds = [ground["evidence"] for ground in award["grounds"] if ground["id"] == ground_id]
    yield from dict.fromkeys([*(award_route["dossier"] or award["dossier"]), *chain(*evidence_kinds)])


def build_subject_id(dossier: Dossier) -> str:
    """Build the id of a dossier's nominee; return "" if the unit nominates itself."""
    name = dossier.subject_name
    return "-".join(fold_for_search(f"{dossier.unit_id} {name}").split()) if name else ""


def _build_subject_fields(dossier: Dossier, *, is_granted_by_decision: bool) -> Json:
    """Build the subject's fields, misspelling the name if a later decision is scripted to correct it."""
    name = dossier.subject_name
    # Parts, villages and enterprises have several dossiers, which must agree with their record.
    is_person = dossier.claim.subject_kind in {"individual", "household"}
    is_misspelt = is_granted_by_decision and is_person and dossier.fate is Fate.CORRECTED
    typed_name = name[:-2] + name[-1:] if is_misspelt else name
    return {"subject_id": build_subject_id(dossier), "subject_name": typed_name} if name else {}


def _build_achievement_fields(year: int, dossier: Dossier, award: Json) -> dict[str, Any]:
    conditions = list(award["requirements"])
    for ground in award["grounds"]:
        conditions += ground["conditions"]

    match dossier.claim.kind:
        case "sudden":
            day = min(date(year, 11, dossier.number % 28 + 1), datetime.now(HANOI).date())
            text = f"{dossier.deed}, ngày {day:%d/%m/%Y}"
            return {"achievement": text, "achieved_from": str(day), "achieved_to": str(day)}
        case "movement":
            first_day = date(year - 4, 1, 1)
            last_day = date(year, 10, 31)
            return {"achieved_from": first_day.isoformat(), "achieved_to": last_day.isoformat()}
        case "merit" if any(condition["measure"] == INITIATIVE for condition in conditions):
            return {"initiatives": [f"{dossier.unit_id}-{year}-{dossier.number}"]}
    return {}
