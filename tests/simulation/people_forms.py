"""Fills in the forms that say who somebody is and what they have had. They mostly name people who have a case."""

from datetime import date
from typing import TYPE_CHECKING, Any

from suyton.domain.rules.award_rules import CommendationKind
from tests.environments.province import load_rule_packs
from tests.simulation.moves import LEFT_OUT
from tests.simulation.people import (
    BIRTHS,
    FIGHTER,
    FLAG,
    INITIATIVES,
    LETTER,
    MERIT,
    NAMES,
    OWN_AWARD,
    OWN_AWARDS,
    OWN_TITLE,
    WORKPLACES,
)
from tests.simulation.world import UNITS

if TYPE_CHECKING:
    from tests.simulation.forms import Form

_HEADINGS = (
    "Họ và tên\tNgày sinh\tNơi công tác\tNăm\tDanh hiệu\tXếp loại\tSố quyết định\tNgày quyết định\tCơ quan ban hành"
)
UNIT_NUMBER = "77/QĐ"
"""A number that both a unit's decision and a row of an import may bear."""


def find_rule(award: str) -> Any:
    """Return the award's rule, or that of one whose proposal is filled in alike."""
    alike = FLAG if OWN_AWARDS.get(award, {}).get("begins_in_bloc") else FIGHTER
    return load_rule_packs().select_rulebook_for_year(2026).award(alike if award in OWN_AWARDS else award)


def list_papers(award: str, kind: str) -> tuple[str, ...]:
    return find_rule(award).papers(CommendationKind("merit" if award in OWN_AWARDS else kind), "")


def list_people(form: "Form") -> list[Any]:
    return [record for record in form.view.records.values() if record.kind == "individual" and record.unit_id in UNITS]


def list_awards(form: "Form") -> list[str]:
    """List the awards that people can get and that their units' lists name."""
    return [MERIT, LETTER, *sorted(form.view.own_award_ids & {OWN_AWARD, OWN_TITLE})]


def name_nominee(form: "Form", unit_id: str) -> dict[str, Any]:
    """Name a person of the unit: by a record's id, or by what a record anywhere says, or by new details."""
    people = list_people(form)
    if (own := [record for record in people if record.unit_id == unit_id]) and form.chance(0.35):
        record = form.pick(own)
        return {"subject_id": record.id, "subject_name": record.name}
    asks = {"subject_id": LEFT_OUT, "ask_about_namesakes": form.pick((LEFT_OUT, False))}
    if people and form.chance(0.5):
        record = form.pick(people)
        return asks | {"subject_name": record.name, "birth": record.birth, "address": record.workplace}
    details = {"subject_name": NAMES[form.chance(0.2)], "birth": form.pick(BIRTHS), "address": form.pick(WORKPLACES)}
    return asks | details | ({"subject_id": f"{unit_id}-n{form.number}"} if form.chance(0.5) else {})


def find_claim_to_repeat(form: "Form", body: dict[str, Any]) -> Any | None:
    """Find, by chance, a case of somebody with the nominee's name."""
    cases = form.view.list_states("nomination") if form.chance(0.35) else ()
    alike = [case for case in cases if case.subject_name == body["subject_name"] and case.kind != "movement"]
    return form.pick(alike) if alike else None


def write_row(
    form: "Form", record: Any, year: int, award="", rating="", number="", day: date | None = None, body=""
) -> str:
    """Write one row of a list of earlier awards about this record."""
    workplace = ", ".join(filter(None, (record.workplace, form.view.get_unit_name(record.unit_id))))
    birth = "/".join(reversed(record.birth.split("-")))
    decided_on = f"{day:%d/%m/%Y}" if day else ""
    return "\t".join((record.name, birth, workplace, str(year), award, rating, number, decided_on, body))


def paste_rows(form: "Form", rows: list[str]) -> dict[str, Any]:
    return dict.fromkeys(form.move.fields, LEFT_OUT) | {"pasted": "\n".join((_HEADINGS, *rows))}


def list_earlier_awards(form: "Form") -> dict[str, Any]:
    """Paste rows about the nominees of the target nomination and of a few others, and about other people."""
    if "pasted" in form.given:
        return paste_rows(form, [])
    cases = [
        nomination for nomination in form.view.list_states("nomination") if nomination.honoured_id in form.view.records
    ]
    cases = form.rng.sample(cases, min(len(cases), 3))
    if form.case and form.case.state.honoured_id in form.view.records:
        cases[0] = form.case.state
    cases = form.given.get("about", cases)
    case = next(iter(cases), None)
    rows = [_write_row_about(form, nomination) for nomination in cases]
    rows += (_write_any_row(form, case) for _ in range(form.rng.randint(1, 3)))
    closed = dict.fromkeys(("complete_from", "complete_to"), form.pick((LEFT_OUT, LEFT_OUT, form.now.year - 2)))
    return paste_rows(form, rows) | closed


def _write_row_about(form: "Form", case: Any) -> str:
    """Copy the case's own award, as an office's list would have it, or give its nominee that award of another year."""
    record = form.view.records[case.honoured_id]
    if case.decision_number and case.decided_at and form.chance(0.7):
        award = next((fact for fact in form.view.read_facts() if fact.content.get("nomination_id") == case.id), None)
        day = date.fromisoformat(award.content["decided_on"]) if award else None
        year = form.pick((case.year, day.year if day else case.year))
        return write_row(form, record, year, case.award_id, number=case.decision_number, day=day)
    if case.award_id == LETTER and form.chance(0.8):
        return write_row(form, record, case.year, LETTER, number=UNIT_NUMBER)
    if form.chance(0.12) and "about" not in form.given:
        return write_row(form, record, form.now.year - 1, rating=_pick_rating(form, record))
    return write_row(form, record, case.year - form.pick((1, 2)), case.award_id)


def _pick_rating(form: "Form", record: Any) -> str:
    """Rate by workplace, so that namesakes differ but a list seldom contradicts a record."""
    is_excellent = (record.workplace != WORKPLACES[2]) != form.chance(0.1)
    return "excellent" if is_excellent else "not_completed"


class _Stranger:
    """Somebody who need not have a record."""

    def __init__(self, form: "Form", unit_id: str) -> None:
        self.name = form.pick(NAMES)
        self.birth = form.pick(BIRTHS)
        self.workplace = form.pick(WORKPLACES)
        self.unit_id = unit_id


def _write_any_row(form: "Form", case: Any) -> str:
    """Write a row that mostly competes with the case for a place, or repeats what was declared."""
    records = form.view.records
    declared = [
        fact for fact in form.view.read_facts() if fact.standing == "declared" and fact.kind in {"honour", "rating"}
    ]
    if declared and form.chance(0.7):
        fact = form.pick(declared)
        award_and_rating = fact.content.get("award_id", ""), fact.content.get("level", "")
        return write_row(form, records[fact.subject_id], fact.year, *award_and_rating)
    people = list_people(form)
    unit_id = case.unit_id if case and case.unit_id in UNITS else form.pick(UNITS)
    record = form.pick(people) if people and form.chance(0.45) else _Stranger(form, unit_id)
    year = form.now.year - form.pick((0, 0, 1, 2))
    if form.chance(0.25):
        return write_row(form, record, form.now.year - 1, rating=_pick_rating(form, record))
    award = form.pick(list_awards(form))
    if case and case.award_id in list_awards(form) and form.chance(0.6):
        award = case.award_id
        year = case.year
    if award == LETTER and form.chance(0.5):
        return write_row(form, record, year, award, number=f"{year}1/QĐ-CĐ", body="Công đoàn ngành")
    if form.chance(0.5):
        return write_row(form, record, year, award)
    return write_row(form, record, year, award, number=f"{year}2/QĐ-UBND", day=date(year, 1, 1))


def list_proposals(form: "Form") -> dict[str, Any]:
    """Paste a list of two people for one award and deed."""
    rows = ["Họ và tên\tNgày sinh\tĐơn vị công tác\tHình thức khen thưởng\tTóm tắt thành tích\tChức vụ"]
    award = form.pick(list_awards(form))
    for name in NAMES:
        birth = "/".join(reversed(form.pick(BIRTHS).split("-")))
        rows.append("\t".join((name, birth, form.pick(WORKPLACES), award, "Thành tích", "Chuyên viên")))
    deed = {"achievement_name": f"Cứu người lần {form.rng.randint(1, 4)}", "achieved_from": form.day(-5)}
    papers = list(map(form.file, list_papers(award, "sudden")))
    return deed | {"pasted": "\n".join(rows), "unit_id": form.unit, "kind": "sudden", "dossier": papers}


def describe_initiative(name: str, day: str) -> dict[str, Any]:
    return {"kind": "initiative", "content": {"id": name, "name": name, "scope": "provincial", "recognised_on": day}}


def choose_period(form: "Form") -> dict[str, str]:
    """Choose the period of a movement: all of it, a year, half a year, or two years."""
    year = form.now.year - form.pick((0, 1, 1, 2))
    spans = [(), *[(f"{year}-01-01", f"{year}-12-31")] * 3, (f"{year - 1}-01-01", f"{year}-12-31")]
    spans += [(f"{year}-01-01", f"{year}-05-31"), (f"{year}-06-01", f"{year}-12-31")]
    return dict(zip(("achieved_from", "achieved_to"), form.pick(spans), strict=False))


def declare(form: "Form") -> dict[str, Any]:
    year = form.now.year - form.pick((1, 2))
    if form.chance(0.25) and form.state.kind == "individual":
        return describe_initiative(form.pick(INITIATIVES), form.day(-30))
    if form.chance(0.2):
        since = f"{form.now.year - 1}-03-01"
        return {"kind": "discipline", "content": {"level": "warning", "since": since}}
    if form.chance(0.45) and form.state.kind == "individual":
        return {"kind": "honour", "content": {"award_id": form.pick(list_awards(form)), "year": year}}
    return {"kind": "rating", "content": {"year": year, "level": form.pick(("excellent", "not_completed"))}}


def pick_duplicate(form: "Form") -> str:
    """Pick another record, mostly a namesake's."""
    others = [record for record in form.view.records.values() if record.id not in {form.case.id, record.unit_id}]
    namesakes = [record for record in others if record.name == form.state.name]
    return form.pick(namesakes if namesakes and form.chance(0.9) else others).id


def set_award(form: "Form") -> dict[str, Any]:
    """Create one of the province's awards, or change its route and its prize."""
    award_id = form.given.get("award_id") or form.given.get("creates") or form.pick(OWN_AWARDS)
    terms = {"advised_by": form.pick(("nobody", "nobody", "council")), "prize_vnd": form.pick(("5000000", "9000000"))}
    known = award_id if award_id in form.view.own_award_ids else ""
    return OWN_AWARDS[award_id] | terms | {"award_id": known, "is_checked": True}
