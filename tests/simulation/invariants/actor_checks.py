"""Checks by who really acts: the account, whom it stands in for, and the unit from which it inherits."""

from suyton.domain.audit import IN_PLACE_OF_FACT
from suyton.domain.invariants import Invariant
from tests.simulation.checks import Finding, Findings, Turn
from tests.simulation.offices import Offices
from tests.simulation.view import View

_SECOND_PERSON_AFTER = {
    "confirm_paper_count": ("enter_paper_count",),
    **dict.fromkeys(("sign", "issue_on_paper"), ("draft", "correct", "cancel")),
}
"""Acts on a case that must not be done by whoever did one of these others."""
_STAGES_IN_ROUND = {"in_bloc", "in_ballot", "awaiting_fresh_ballot", "acclaimed"}


def is_done_by_parent(entry, offices: Offices) -> bool:
    return entry.role == "unit_officer" and entry.scope_id not in offices.list_own_units(entry.account_id)


class ActorChecks:
    def __init__(self, view: View, offices: Offices) -> None:
        self._view = view
        self._offices = offices
        self._done_by: dict[tuple[str, str], set[str]] = {}
        """By case and act: the account that last did it, and whom it stood in for."""

    def check_act(self, turn: Turn) -> Findings:
        """Check an accepted act."""
        yield from self._check_reach(turn)
        yield from self._check_two_people(turn)
        yield from self._check_parent_in_round(turn)
        yield from self._check_second_person_exists(turn)

    def _check_reach(self, turn: Turn) -> Findings:
        for login, actor in self._view.actors.items():
            live = (
                appointment
                for appointment in actor.appointments
                if appointment.role == "unit_officer" and appointment.is_live(turn.step.at)
            )
            if beyond := {appointment.scope_id for appointment in live} - self._offices.list_units_in_reach(login):
                yield Finding("authority", "an account acts for a unit without a ground", f"{login}: {sorted(beyond)}")

    def _check_two_people(self, turn: Turn) -> Findings:
        chain = turn.answer.get("chain", "")
        act = turn.step.move.partition(".")[2]
        entries = (entry for entry in self._view.entries if (entry.chain, entry.account_id) == (chain, turn.step.login))
        people = {turn.step.login, *(entry.facts.get(IN_PLACE_OF_FACT, "") for entry in entries)} - {""}
        for first in _SECOND_PERSON_AFTER.get(act, ()):
            if people & self._done_by.get((chain, first), set()):
                yield Finding(Invariant.TWO_ACCOUNTS, f"one person does both {first} and {act}", chain)
        self._done_by[chain, act] = people

    def _check_parent_in_round(self, turn: Turn) -> Findings:
        states = self._view.states
        for entry in (entry for entry in self._view.entries if is_done_by_parent(entry, self._offices)):
            case = states.get(entry.chain)
            if entry.chain.startswith("nomination:") and {entry.stage_from, entry.stage_to} & _STAGES_IN_ROUND:
                case = states[f"round:{case.round_id}"]
            members = {line.unit_id for line in getattr(case, "scores", ())}
            if entry.scope_id in members and members & self._offices.list_own_units(entry.account_id):
                kind = "a parent acts for its child in a round in which both take part"
                yield Finding(Invariant.TWO_ACCOUNTS, kind, f"{turn.step.move} on {entry.chain}")

    def _check_second_person_exists(self, turn: Turn) -> Findings:
        if not turn.step.move.endswith(".enter_paper_count"):
            return
        chain = turn.step.chain
        at = turn.step.at
        tasks = [task for task in self._view.tasks if (task.subject, task.act) == (chain, "confirm_paper_count")]
        first = self._done_by[chain, "enter_paper_count"]
        others = (actor for login, actor in self._view.actors.items() if login not in first)
        if not any(actor.holds(task.role, task.scope_id, at) for actor in others for task in tasks):
            yield Finding(Invariant.NO_DEAD_END, "only whoever entered a count is asked to confirm it", chain)
