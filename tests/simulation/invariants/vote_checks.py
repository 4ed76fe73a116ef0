"""Counts the votes that were acknowledged, and checks each ballot box when it is closed and counted."""

from collections import defaultdict

from suyton.domain.ballot.published_count import CAST_TAG
from suyton.domain.invariants import Invariant
from suyton.domain.working_days import to_local_date
from tests.simulation.checks import Finding, Findings, compare
from tests.simulation.view import View
from tests.simulation.world import Step, World


def _says_yes(form: dict, nomination_id: str, rule) -> bool:
    blank = None if rule.form == "choose" else form.get("rest")
    return form["choices"].get(nomination_id, blank) == "yes"


class VoteChecks:
    """The marks are those that people sent. Only who is listed, and whose opinion stands, is read from the case."""

    def __init__(self, world: World, view: View) -> None:
        self._world = world
        self._view = view
        self._papers: dict[str, dict[str, dict]] = defaultdict(dict)
        """The forms, by ballot chain and voter."""
        self._opinions: dict[tuple[str, str, str], dict] = {}
        """The latest form, by sitting, member and nomination."""

    def enter(self, step: Step, receipt: dict) -> None:
        if step.move == "ballot.cast":
            self._papers[step.chain][receipt["voter_id"]] = step.body
        elif step.move in {"sitting.give_opinion", "sitting.record_opinion"}:
            member = step.body.get("member_id", step.login)
            own = [opinion for opinion in self._view.states[step.chain].opinions if opinion.account_id == member]
            for nomination_id in own[-1].choices if own else ():
                self._opinions[step.chain, member, nomination_id] = step.body

    def check_boxes(self, step: Step) -> Findings:
        for entry in self._view.entries:
            if entry.tag in {"process:ballot:opened", CAST_TAG}:
                yield from self._check_voters(entry)
            if entry.tag in {"process:ballot:closed", "process:ballot:counted"}:
                box = self._world.case_queries.get_ballot_view(entry.chain.partition(":")[2])
                owner = self._view.states[box.ballot.owner]
                if entry.tag == "process:ballot:counted":
                    yield from self._check_count(box, owner)
                elif step.move != "sitting.close_item":
                    yield from self._check_closing(box, owner, entry)

    def _check_voters(self, entry) -> Findings:
        """Check that a new roll has only today's members, and that a paper is not its unit's second."""
        if not entry.chain.startswith("ballot:"):
            return
        ballot = self._world.case_queries.get_ballot_view(entry.chain.partition(":")[2]).ballot
        roll = [voter.id for voter in ballot.roll]
        day = to_local_date(entry.at)
        if ballot.voter_role == "unit_officer":
            units = self._world.case_queries.get_unit_histories()
            successors = {unit_id: units.resolve_active_unit_id(unit_id, day) for unit_id in roll}
            voter = entry.facts.get("voter")
            former = [
                unit_id
                for unit_id in roll
                if successors[unit_id] != unit_id and (not voter or (unit_id == voter and successors[unit_id] in roll))
            ]
        else:
            is_first = "voter" not in entry.facts and self._view.states[ballot.owner].vote_by != "item_by_item"
            former = [
                member_id
                for member_id in roll
                if is_first and not self._view.has_role(member_id, ballot.voter_role, entry.at)
            ]
        if former:
            yield Finding(Invariant.ONE_VOICE, "a former member has a vote", f"{entry.chain} has {former}")

    def _list_standing(self, ballot, owner) -> set[str]:
        """List the candidates on the papers who were not taken off since."""
        printed = {candidate.nomination_id for candidate in ballot.slate}
        if owner.chain.startswith("round:"):
            return printed - {withdrawal.candidate.nomination_id for withdrawal in owner.withdrawn}
        return printed & {item.nomination_id for item in owner.agenda}

    def _check_closing(self, box, owner, entry) -> Findings:
        ballot = box.ballot
        if entry.at >= ballot.closes_at or ballot.id in self._world.lost_keys or not self._list_standing(ballot, owner):
            return
        awaited = {voter.id for voter in ballot.roll} - set(self._papers[entry.chain])
        units = self._world.case_queries.get_unit_histories()
        day = to_local_date(entry.at)
        awaited -= {
            voter_id for voter_id in awaited if units.resolve_active_unit_id(voter_id, day) not in {voter_id, ""}
        }
        is_sitting = owner.chain.startswith("sitting:")
        if is_sitting and box.stage == "counted" and (owner.second or owner.vote_by != "item_by_item"):
            awaited |= {seat.account_id for seat in owner.absent} - {opinion.account_id for opinion in owner.opinions}
        if is_sitting:
            awaited = {voter_id for voter_id in awaited if self._view.has_role(voter_id, ballot.voter_role, entry.at)}
        if awaited:
            detail = f"{entry.chain} is open until {ballot.closes_at:%F %R}, and awaits {sorted(awaited)}"
            yield Finding(Invariant.ONE_VOICE, "a box closes before its deadline while a voter is awaited", detail)

    def _check_count(self, box, owner) -> Findings:
        ballot = box.ballot
        rule = Invariant.ONE_VOICE
        chain = f"ballot:{ballot.id}"
        counted = {line.nomination_id: line for line in box.tally.lines}
        standing = self._list_standing(ballot, owner)
        for nomination_id in sorted(counted):
            if nomination_id not in standing or self._view.states[f"nomination:{nomination_id}"].stage == "withdrawn":
                detail = f"{chain} has {nomination_id} as {counted[nomination_id].result}"
                yield Finding(rule, "a candidate who was taken off the ballot is counted", detail)
        for candidate in (candidate for candidate in ballot.slate if candidate.nomination_id in standing):
            line = counted.get(candidate.nomination_id)
            where = f"{chain} on {candidate.nomination_id}"
            kind = "the yes votes are not those of the papers and the opinions that stand"
            yield from compare(rule, kind, where, line and line.yes, self._count_yes(ballot, owner, candidate))

    def _count_yes(self, ballot, owner, candidate) -> int:
        rule = ballot.rule(candidate.award_id)
        nomination_id = candidate.nomination_id
        papers = self._papers[f"ballot:{ballot.id}"]
        forms = [form for voter, form in papers.items() if rule.recusal == "none" or voter != candidate.unit_id]
        for opinion in getattr(owner, "opinions", ()):
            if nomination_id in opinion.choices:
                forms.append(self._opinions.get((owner.chain, opinion.account_id, nomination_id), {"choices": {}}))
        return sum(_says_yes(form, nomination_id, rule) for form in forms)
