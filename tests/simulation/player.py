"""Chooses the next step by seeded chance: a task, any act that a row allows, a read, or a wait."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from itertools import count
from random import Random

from suyton.domain.roles_and_permissions import Role
from tests.simulation.clock import START
from tests.simulation.forms import Form, NothingFits
from tests.simulation.moves import MOVES, NEXT_ACTS, READS, REVISION, UNDOS, Move, Row, find_moves_for
from tests.simulation.pairs import DISTURBANCES, find_stage
from tests.simulation.people_forms import list_proposals
from tests.simulation.run import Report
from tests.simulation.view import Case, View
from tests.simulation.world import BLOC, LOSE_KEYS, OUTSIDER, PROPOSE_LIST, UNITS, Step

WEIGHTS = {
    "nomination": 0.8,
    "nomination.propose": 14,
    "nomination.refuse": 1.5,
    "nomination.complain": 5,
    "nomination.take_back": 5,
    "nomination.keep_dossier": 1.5,
    "nomination.record_higher_decision": 8,
    "nomination.destroy_dossier": 1.5,
    "decision": 0.8,
    "decision.correct": 2.5,
    "decision.cancel": 1.2,
    "decision.correct_entry": 3,
    "decision.annul_entry": 2,
    "decision.strike_recipient": 10,
    "sitting": 1.2,
    "sitting.open_item": 80,
    "sitting.correct_presence": 8,
    "sitting.record_opinion": 10,
    "sitting.close_item": 3,
    "round": 0.4,
    "exemplar": 0.5,
    "exemplar.open_exemplar": 0.2,
    "account.enter_absence": 0.8,
    "decision.renumber": 6,
    "decision.release_number": 4,
    "sitting.remove_opinion": 6,
    "nomination.record_objection": 20,
    "nomination.invite_objections": 3,
    "nomination.waive_lateness": 20,
    "round.dispute_check": 4,
    "exemplar.take_up_exemplar": 3,
    "exemplar.report_uptake": 4,
    "exemplar.give_up_exemplar": 1.5,
    "province.set_rule": 1,
    "province.set_allowance": 0.4,
    "nomination.justify_excess": 0.8,
    "province.take_back_rule": 0.3,
    "province.choose_reviewing_bodies": 0.4,
    "unit.merge": 0.3,
}
"""By move, else by noun, else ``RARE``. They put most steps after a nomination's first outcome."""
PEOPLE_WEIGHTS = {
    "nomination.propose": 32,
    "nomination.set_day_of_receipt": 2.5,
    "nomination.consult": 1.5,
    "nomination.answer_consultation": 10,
    "nomination.withdraw": 1.5,
    "nomination.take_back": 2,
    "nomination.complain": 1,
    "decision.issue_on_paper": 4,
    "decision.cancel": 0.6,
    "decision.annul_entry": 3,
    "record.join": 14,
    "record.carry": 2,
    "record.part": 1,
    "fact.declare": 4,
    "fact.strike": 0.5,
    "history_import.import_history": 7,
    "history_import.undo_history_import": 2,
    "province.set_award": 1.5,
    "province.set_allowance": 1,
    "unit.set_parent": 2,
    "unit.merge": 0.8,
    "round.enter_paper_count": 6,
    "round.cross_check_score": 4,
    "sitting.enter_paper_count": 20,
    "sitting.confirm_paper_count": 20,
}
"""The weights in a game about people. All other moves get ``ASIDE`` of their usual weight."""
ASIDE = 0.15
RARE = 0.08
NEW_ROW = 1.2
"""Added for the first few tries of a move that has a row which this run has not taken yet."""
YEARS_PASS_AFTER = 420
"""The step of a game about people from which dossiers may be erased."""
TRIES_A_ROW = 8
"""How often a row that is wanted is tried before it is given up."""


class Player:
    """Everybody in the province. The same seed and the same answers give the same steps."""

    def __init__(self, seed: int, view: View, report: Report, first_number: int, *, is_about_people: bool) -> None:
        self._rng = Random(seed)
        self._view = view
        self._taken = report.taken
        self._met = report.met
        self._is_about_people = is_about_people
        self._favourites = dict(PEOPLE_WEIGHTS) if is_about_people else {}
        self._has_waited_years = False
        self._tried: Counter[str] = Counter()
        self._sought: Counter[Row] = Counter()
        self._attendance_changed: set[tuple[str, str]] = set()
        self._refused: Counter = Counter()
        self._left_open: list[Step] = []
        self._recent: list[str] = []
        self._forms = count(first_number)
        self._number = 0
        self._now = START
        # Each seed has favourites of its own, which reaches further than one mix for all.
        self._bias = {
            name: self._rng.choice((0.4, 1, 1, 2)) for name in sorted({*MOVES, *(move.noun for move in MOVES.values())})
        }

    def learn_from_result(self, step: Step, is_done: bool) -> None:
        """Learn from an answer, so that few steps go to what is refused again and again."""
        for what in (step.move, (step.move, step.chain)):
            self._refused[what] = 0 if is_done else self._refused[what] + 1

    def seek(self, target_rows: Sequence[Row], number: int, now: datetime) -> Step | None:
        """Try the least tried of the target rows that are still missing; None if none can be."""
        self._number = number
        self._now = now
        missing = (row for row in target_rows if row not in self._taken)
        for row in sorted(missing, key=self._sought.__getitem__):
            for _ in range(30 if self._sought[row] < TRIES_A_ROW else 0):
                try:
                    step = self._start(self._pick(row.moves), row=row)
                except NothingFits:
                    continue
                self._sought[row] += 1
                return step
        return None

    def choose(self, number: int, now: datetime) -> Step:
        self._number = number
        self._now = now
        if number % 300 == 0:  # what was not possible earlier may be now
            self._tried.clear()
        self._recent = [*self._view.touched, *self._recent][:4]
        ways = {
            self._do_task: 65,
            self._vote: 90,
            self._act: 42,
            self._send_late: 5,
            self._read: 7,
            self._wait: 1.5,
            self._change_attendance: 300,
            self._print: 3,
            self._lose_keys: 0.3,
            self._disturb: 2,
            self._propose_list: 0.3,
        }
        if self._is_about_people:
            ways |= {self._do_task: 14, self._vote: 20, self._act: 60, self._read: 2, self._print: 0.5}
            ways |= {self._press_on: 50, self._disturb: 6, self._propose_list: 1.5, self._wait_years: 5}
        while True:
            try:
                return self._rng.choices(list(ways), list(ways.values()))[0]()
            except NothingFits:
                continue

    def _pick(self, options, chain_of=None):
        """Pick one; mostly one about a case that was just acted on, if ``chain_of`` is given."""
        options = list(options)
        if chain_of and self._rng.random() < 0.5:
            options = [option for option in options if self._is_recent(chain_of(option))] or options
        if not options:
            raise NothingFits
        return self._rng.choice(options)

    def _is_recent(self, chain: str) -> bool:
        return chain in self._recent

    def _vote(self) -> Step:
        """Do a task of a vote: each needs many, and would else seldom reach its count."""
        return self._do_task("cast", "give_opinion")

    def _change_attendance(self) -> Step:
        """Let members come and go after an item, once, before the vote hurries to its count."""
        turns = {
            (sitting.chain, sitting.state.ballot_id): sitting
            for sitting in self._view.list_cases("sitting")
            if sitting.stage == "voting" and sitting.state.item_votes
            if sitting.state.item_votes[-1].is_closed
        }
        turn = self._pick(turn for turn in turns if turn not in self._attendance_changed)
        step = self._start(MOVES["sitting.correct_presence"], turns[turn])
        self._attendance_changed.add(turn)
        return step

    def _press_on(self) -> Step:
        """Take a case one act nearer to its award."""
        case = self._pick(case for case in self._view.list_cases("nomination") if case.stage in NEXT_ACTS)
        act = NEXT_ACTS[find_stage(case.state, self._view)]
        if case.stage == "in_signing":
            draft = self._view.states[f"decision:{case.state.decision_id}"]
            case = Case(draft.chain, draft.stage, draft)
            if draft.pending_review:
                act = "clear_draft"
            elif act == "sign":
                act = self._pick((act, act, "issue_on_paper"))
        return self._start(MOVES.get(f"nomination.{act}") or MOVES[f"decision.{act}"], case)

    def _disturb(self) -> Step:
        """Aim a disturbance at a case whose stage it has not met yet."""
        name, case = self._pick(
            (name, case)
            for case in self._view.list_cases("nomination")
            for name in DISTURBANCES
            if name != "merger" and (name, find_stage(case.state, self._view)) not in self._met
        )
        move = MOVES[self._pick(DISTURBANCES[name])]
        if move.noun == "record":
            records = self._view.list_cases("record")
            return self._start(move, self._pick(record for record in records if record.id == case.state.honoured_id))
        if name == "change of rules":
            return self._fill(MOVES["province.set_allowance"], None, "quan-tri", award_id=case.state.award_id)
        return self._start(move, case if move.opens else None)

    def _propose_list(self) -> Step:
        login = self._pick(UNITS)
        form = Form(
            rng=self._rng,
            view=self._view,
            move=MOVES["nomination.propose"],
            case=None,
            login=login,
            number=next(self._forms),
            now=self._now,
        )
        body = list_proposals(form)
        return Step(
            number=self._number,
            at=self._now,
            login=login,
            move=PROPOSE_LIST,
            path="/lists/proposals",
            body=body,
            files=tuple(form.files),
        )

    def _wait_years(self) -> Step:
        """Let the closed dossiers outlive their retention, once and late in a game."""
        if self._has_waited_years or self._number < YEARS_PASS_AFTER:
            raise NothingFits
        self._has_waited_years = True
        self._refused.clear()
        self._favourites["nomination.destroy_dossier"] = 150
        return Step.wait(self._number, self._now, 22 * 365)

    def _print(self) -> Step:
        draft = self._pick(self._view.list_states("decision", "in_signing"))
        path = f"/decisions/{draft.id}/drawn/printed_draft"
        return Step(number=self._number, at=self._now, login="van-thu", move="read", path=path)

    def _lose_keys(self) -> Step:
        self._pick(self._view.list_cases("ballot"))
        return Step(number=self._number, at=self._now, login="", move=LOSE_KEYS, path="the ballot keys are lost")

    def _do_task(self, *acts: str) -> Step:
        tasks = (task for task in self._view.tasks if not acts or task.act in acts)
        task = self._pick(tasks, lambda task: task.subject)
        if task.act == "give_opinion" and self._is_early_for_opinions(task.subject):
            raise NothingFits
        move = self._pick(find_moves_for(task.subject, task.act))
        case_type = task.subject.partition(":")[0].replace("subject", "fact")
        case = self._pick(case for case in self._view.list_cases(case_type) if case.chain == task.subject)
        if move.name == "round.open_ballot" and case_type == "nomination":
            round_ = self._view.states[f"round:{case.state.round_id}"]
            case = Case(round_.chain, round_.stage, round_)
        elif (move.noun != case_type and not move.opens) or task.act not in move.acts | {"cast"}:
            return self._start(move, case if move.opens or move.noun == case_type else None)
        holders = (
            login for login, actor in self._view.actors.items() if actor.holds(task.role, task.scope_id, self._now)
        )
        return self._fill(move, case, task.account_id or self._pick(holders))

    def _is_early_for_opinions(self, chain: str) -> bool:
        """Mostly let the absent wait until attendance changes: who has answered cannot come late."""
        is_by_item = self._view.states[chain].vote_by == "item_by_item"
        has_changed = any(sitting == chain for sitting, _ in self._attendance_changed)
        return is_by_item and not has_changed and self._rng.random() < 0.97

    def _weigh(self, move: Move) -> float:
        weight = WEIGHTS.get(move.name, WEIGHTS.get(move.noun, RARE))
        is_new = self._tried[move.name] < 3 and any(r not in self._taken for r in move.rows)
        weight = weight * self._bias[move.name] * self._bias[move.noun] + NEW_ROW * is_new
        if self._is_about_people:
            weight = self._favourites.get(move.name, weight * ASIDE)
        return weight / (1 + self._refused[move.name])

    def _act(self) -> Step:
        moves = list(MOVES.values())
        for move in self._rng.choices(moves, list(map(self._weigh, moves)), k=30):
            try:
                step = self._start(move)
            except NothingFits:
                continue
            self._tried[move.name] += 1
            return step
        raise NothingFits

    def _start(self, move: Move, case: Case | None = None, row: Row | None = None) -> Step:
        """Find a case at a stage of one of the move's rows, and somebody in a role of that row."""
        row = (row or self._pick(move.rows)).transition
        if (
            move.name == "nomination.propose"
            and self._rng.random() * self._count_open() > 4 + 10 * self._is_about_people
        ):
            raise NothingFits
        if case is None and (not move.opens or move.noun == "fact"):
            cases = self._view.list_cases(move.noun)
            cases = [candidate for candidate in cases if not candidate.stage or candidate.stage in row.at]
            if move.name in UNDOS:
                cases = [candidate for candidate in cases if getattr(candidate.state, "last_act", None)]
            case = self._pick(cases, lambda candidate: candidate.chain)
        if self._rng.random() < 0.04:
            return self._fill(move, case, self._pick(self._view.actors))
        holders = list_holders(self._view, self._now, move, row.roles, case)
        if move.name == "nomination.propose" and self._is_about_people:
            holders = [UNITS[2], *holders]  # which has a parent, and can be merged
        elif move.noun == "unit":
            return self._fill(move, case, self._pick(holders))
        return self._fill(move, case, self._pick(holders[:1] * len(holders) + holders))

    def _count_open(self) -> int:
        return sum(not case.is_closed and not case.round_id for case in self._nominations)

    @property
    def _nominations(self) -> list:
        return self._view.list_states("nomination")

    def _fill(self, move: Move, case: Case | None, login: str, **given) -> Step:
        chain = case.chain if case and not move.opens else ""
        if self._rng.random() > max(0.25 ** self._refused[move.name, chain], 0.01 if chain else 0.3):
            raise NothingFits
        form = Form(
            rng=self._rng,
            view=self._view,
            move=move,
            case=case,
            login=login,
            number=next(self._forms),
            now=self._now,
            given=given,
        )
        path, body = form.fill()
        if body and form.number % 3 == 0:
            body.pop("remark", None)  # it is optional, and people leave it out
        step = Step(
            number=self._number,
            at=self._now,
            login=login,
            move=move.name,
            path=path,
            body=body,
            chain=chain,
            filled_in=form.number,
        )
        step = replace(step, files=tuple(form.files), is_sent_twice=self._rng.random() < 0.04)
        if chain in self._view.states and self._rng.random() < (0.3 if move.name in UNDOS else 0.04):
            revision = self._view.states[chain].revision
            path += f"?{REVISION}={revision}" if move.takes_revision else ""
            self._left_open.append(replace(step, revision=revision, path=path))
            raise NothingFits
        return step

    def _send_late(self) -> Step:
        """Send a form that was filled in before a colleague acted on its case."""
        states = self._view.states
        step = self._pick(s for s in self._left_open if states[s.chain].revision != s.revision)
        self._left_open.remove(step)
        return replace(step, number=self._number, at=self._now)

    def _read(self) -> Step:
        """Read any URL of the API, or ask for a paper about another unit's employee."""
        login = self._pick((OUTSIDER, self._pick(self._view.actors)))
        if self._rng.random() < 0.1:
            propose = MOVES["nomination.propose"]
            author = self._pick(UNITS)
            form = Form(
                rng=self._rng,
                view=self._view,
                move=propose,
                case=None,
                login=author,
                number=self._number,
                now=self._now,
            )
            body = form.fill()[1] | {"unit_id": OUTSIDER, "dossier": []}
            path = "/nominations/drafts/achievement_report"
            return Step(number=self._number, at=self._now, login=OUTSIDER, move="read", path=path, body=body)
        path = re.sub(r"{(\w+)}", lambda name: self._pick_id(name[1]), self._pick(READS))
        return Step(number=self._number, at=self._now, login=login, move="read", path=path)

    def _pick_id(self, name: str) -> str:
        case_type = name.removesuffix("_id").replace("subject", "fact")
        return self._pick(self._view.list_cases(case_type), lambda case: case.chain).id

    def _wait(self) -> Step:
        days = self._rng.choices((1, 3, 12, 45), (5, 3, 2, 1))[0]
        return Step.wait(self._number, self._now, days)


def list_holders(view: View, now: datetime, move: Move, roles: tuple[Role, ...], case: Case | None) -> list[str]:
    """List who holds one of the roles where the move needs it, the likeliest first."""
    state = case.state if case else None
    if move.name in UNDOS and (last := getattr(state, "last_act", None)):
        roles = (last.role,)
    if move.noun == "account" and state and "absence" in move.name:
        return [state.id, "quan-tri"]
    if move.name == "certificate.try_certificate":
        return [state.holder if state.holder in view.actors else "van-thu"]
    if move.name == "nomination.answer_complaint" and state.open_complaint:
        roles = (state.open_complaint.answerer,)
    units = {state.unit_id} if hasattr(state, "unit_id") else set(UNITS)
    if move.name == "exemplar.take_up_exemplar":
        units = set(UNITS) - units
    elif move.name in {"exemplar.give_up_exemplar", "exemplar.report_uptake"}:
        units = set(state.uptakes)
    places = {Role.UNIT_OFFICER: units}
    if move.noun != "account" and hasattr(state, "year"):
        places[Role.BLOC_LEADER] = places[Role.BLOC_DEPUTY] = {f"{BLOC}/{state.year}"}
    if review_step := getattr(state, "pending_review", None):
        places[Role.DRAFT_REVIEWER] = {review_step.body_id}
    signers = [state.signer_id] if Role.VICE_CHAIRMAN in roles and move.noun == "decision" else []
    return signers + [
        login
        for login, actor in view.actors.items()
        for held in actor.appointments
        if held.role in roles and held.is_live(now) and held.scope_id in places.get(held.role, {held.scope_id})
    ]
