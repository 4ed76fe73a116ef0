"""Checks that nobody escapes a rule by what they type: a year, a day or a scan."""

from datetime import date, datetime, timedelta

from suyton.domain.invariants import Invariant
from suyton.domain.working_days import HANOI
from tests.simulation.checks import Finding, Findings, Turn
from tests.simulation.own_rules import PROPOSED, OwnRules
from tests.simulation.view import View

_LONGEST_APPRAISAL = timedelta(days=90)


class InputChecks:
    def __init__(self, view: View, rules: OwnRules) -> None:
        self._view = view
        self._rules = rules
        self._bloc_vote_days: dict[str, date] = {}
        """By nomination."""
        self._counts: dict[str, dict] = {}
        """By round or sitting: the count that was last entered from paper."""
        self._scans: dict[tuple[str, str], tuple[str, bool]] = {}
        """By case and hash: the body that a scan speaks for, and whether it agrees."""

    def check_act(self, turn: Turn) -> Findings:
        """Check an accepted act."""
        step = turn.step
        for entry in (entry for entry in self._view.entries if entry.tag == PROPOSED):
            yield from self._check_achievement(self._view.states[entry.chain])
        if step.move == "nomination.set_day_of_receipt":
            yield from self._check_day_of_receipt(self._view.states[step.chain], step.body["received_on"])
        elif step.move == "nomination.answer_consultation" and step.body.get("paper"):
            yield from self._check_scan(turn)
        elif step.move.endswith(".enter_paper_count"):
            yield from self._check_order_of_votes(turn)
        elif step.move == "round.confirm_paper_count":
            count = self._counts[step.chain]
            self._bloc_vote_days |= {line["nomination_id"]: _read_day(count) for line in count["votes"]}
        for entry in (entry for entry in self._view.entries if entry.stage_to == "in_bloc"):
            self._bloc_vote_days.pop(entry.chain.partition(":")[2], None)

    def check_refusal(self, turn: Turn) -> Findings:
        body = turn.step.body or {}
        if turn.answer.get("code") == "subject_nameless" and body.get("subject_name"):
            yield Finding(
                Invariant.NO_DEAD_END, "a proposal is refused for lack of the name that it has", str(turn.step)
            )

    def _check_achievement(self, case) -> Findings:
        if case.kind == "sudden" and not case.achieved_from.year <= case.year <= case.achieved_to.year:
            yield Finding(Invariant.DATES_IN_ORDER, "a deed is counted for another year", case.id)
        movements = (
            [movement.state for movement in self._view.list_cases("movement")] if case.kind == "movement" else []
        )
        meant = [movement for movement in movements if case.achievement_name.startswith(movement.name)]
        is_same_time = any(movement.begins_on.year <= case.year <= movement.ends_on.year for movement in meant)
        if is_same_time and case.achievement_id not in {movement.id for movement in meant}:
            yield Finding(Invariant.ONE_SOURCE, "a movement is proposed under another name", case.id)

    def _check_day_of_receipt(self, case, received_on: str) -> Findings:
        is_undelayed = case.stage_since == case.proposed_at and not (case.consultations or case.holds)
        is_timed = case.kind == "sudden" and case.due_at and is_undelayed and not case.publication
        if is_timed and case.due_at.date() > date.fromisoformat(received_on) + _LONGEST_APPRAISAL:
            yield Finding(Invariant.DATES_IN_ORDER, "an appraisal is not due from the day of receipt", case.id)
        terms = self._rules.find_award_terms(case)
        if terms and (terms["advised_by"] == "council") != ("council" in case.route):
            yield Finding(Invariant.ONE_SOURCE, "a day of receipt changes the route of an own award", case.id)

    def _check_scan(self, turn: Turn) -> Findings:
        step = turn.step
        consultation = next(
            candidate for candidate in turn.state.consultations if candidate.id == step.path.split("/")[-2]
        )
        answer = consultation.agency_id, step.body["agrees"]
        if self._scans.setdefault((step.chain, step.body["paper"]["sha256"]), answer) != answer:
            yield Finding(Invariant.ONE_VOICE, "one scan serves opposite answers or two bodies", step.chain)

    def _check_order_of_votes(self, turn: Turn) -> Findings:
        count = self._counts[turn.step.chain] = turn.step.body
        days = (self._bloc_vote_days.get(line["nomination_id"], date.min) for line in count["votes"])
        if turn.step.chain.startswith("sitting:") and any(_read_day(count) < day for day in days):
            yield Finding(Invariant.DATES_IN_ORDER, "the council votes before the bloc", turn.step.chain)


def _read_day(count: dict) -> date:
    return datetime.fromisoformat(count["held_at"]).astimezone(HANOI).date()
