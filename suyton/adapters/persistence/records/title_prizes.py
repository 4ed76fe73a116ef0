"""The prizes of a person's titles of one day, of which only the highest is paid."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from datetime import date

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.changes import list_changes_to_grants
from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.records.record_links import map_person_ids, split_for_queries
from suyton.adapters.persistence.tables.cases import DecisionPrintRow, DecisionRow, NominationRow
from suyton.domain.calendar import start_of_day
from suyton.domain.decision.changes import apply_later_decisions
from suyton.domain.decision.decision import Decision, DecisionKind, Recipient
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.procedure import SIGNED_STAGES, DecisionStage
from suyton.domain.final_check.check import SameDayPrizes
from suyton.domain.rules.terms import AwardCategory


def map_prize_deductions(session: Session, decisions: Collection[Decision], day: date) -> Mapping[str, int]:
    """Map nomination ids to the amount to deduct from their prize for the nominee's other signed titles."""
    others = _map_other_titles(session, decisions, day, SIGNED_STAGES)
    listed = (one for decision in decisions for one in decision.standing if one.nomination_id in others)
    return {one.nomination_id: SameDayPrizes.add_up(one, others[one.nomination_id]).deduction_vnd for one in listed}


def read_same_day_prizes(
    session: Session, decision: Decision, stages: Collection[DecisionStage]
) -> dict[str, SameDayPrizes]:
    """Map each nomination on a decision to the total of its prize and the nominee's other title prizes that day.

    Only other decisions that are at one of ``stages`` count.
    """
    others = _map_other_titles(session, [decision], get_decision_date(decision), stages) if decision.is_title else {}
    return {
        one.nomination_id: SameDayPrizes.add_up(one, others.get(one.nomination_id, ())) for one in decision.standing
    }


def map_printed_titles(session: Session, decisions: Collection[Decision]) -> dict[str, tuple[str, ...]]:
    """Map each title nomination on these decisions to the award ids of its nominee's other titles on printed drafts."""
    sheets = select(DecisionPrintRow.decision_id).where(DecisionPrintRow.shows_version)
    drafts = select(DecisionRow.state).filter_by(stage=DecisionStage.IN_SIGNING, kind=DecisionKind.GRANT)
    printed = session.scalars(drafts.where(DecisionRow.id.in_(sheets))).all() if decisions else ()
    nominees = map_nominees(session, [*decisions, *printed]) if printed else {}
    titles = _map_title_ids(session, nominees)
    by_nominee = defaultdict(list)
    for id_ in (one.nomination_id for other in printed for one in other.standing if one.nomination_id in titles):
        by_nominee[nominees[id_]].append(id_)
    return {id_: tuple(titles[other] for other in by_nominee[nominees[id_]] if other != id_) for id_ in titles}


def _map_title_ids(session: Session, nomination_ids: Iterable[str]) -> dict[str, str]:
    """Map each nomination for a title to its award id.

    A draft's `is_title` is not used, since it is set only when the prizes are calculated.
    """
    row = NominationRow
    columns = select(row.id, row.award_id, row.pack_id, row.pack_sha256)
    cases = [
        one for some in split_for_queries(nomination_ids) for one in session.execute(columns.where(row.id.in_(some)))
    ]
    rules = {edition: find_archived_rulebook(session, *edition) for edition in {tuple(one[2:]) for one in cases}}
    return {
        one.id: one.award_id
        for one in cases
        if (rulebook := rules[tuple(one[2:])]) and rulebook.award(one.award_id).category is AwardCategory.TITLE
    }


def _map_other_titles(
    session: Session, decisions: Collection[Decision], day: date, stages: Collection[DecisionStage]
) -> dict[str, list[Recipient]]:
    """List, by nomination, the other titles that its nominee gets on this day for the same year."""
    if not decisions:
        return {}
    others = list_titles_in_force(
        session,
        day,
        DecisionRow.stage.in_(stages),
        DecisionRow.province_id.in_({one.province_id for one in decisions}),
        DecisionRow.id.not_in([one.id for one in decisions]),
    )
    if not others:
        return {}
    nominees = map_nominees(session, [*decisions, *others])
    titles: defaultdict[tuple[str, int], list[Recipient]] = defaultdict(list)
    for one in (one for other in others for one in other.standing):
        titles[nominees[one.nomination_id]].append(one)
    listed_ids = (one.nomination_id for decision in decisions for one in decision.standing)
    return {id_: titles[nominees[id_]] for id_ in listed_ids}


def list_titles_in_force(session: Session, day: date, *where: ColumnElement[bool]) -> list[Decision]:
    """List the matching decisions of a day that grant a title, oldest first, without their cancelled names."""
    grants = select(DecisionRow.state).where(
        DecisionRow.kind == DecisionKind.GRANT,
        DecisionRow.stage_since >= start_of_day(day),
        or_(DecisionRow.dated_on == day, DecisionRow.dated_on.is_(None)),
        *where,
    )
    found = session.scalars(grants.order_by(DecisionRow.stage_since, DecisionRow.id))
    titles = [one for one in found if one.is_title and get_decision_date(one) == day]
    changes = list_changes_to_grants(session, *(one.id for one in titles)) if titles else ()
    return [apply_later_decisions(title, (one for one in changes if one.refers_to == title.id)) for title in titles]


def map_nominees(session: Session, decisions: Iterable[Decision]) -> dict[str, tuple[str, int]]:
    """Map each nomination on these decisions to its person and the year that it rewards."""
    row = NominationRow
    columns = select(row.id, row.state["subject_id"].as_string().label("subject_id"), row.unit_id, row.year)
    ids = {one.nomination_id for decision in decisions for one in decision.standing}
    cases = [case for some in split_for_queries(ids) for case in session.execute(columns.where(row.id.in_(some)))]
    people = map_person_ids(session, (case.subject_id or case.unit_id for case in cases))
    return {case.id: (people[case.subject_id or case.unit_id], case.year) for case in cases}
