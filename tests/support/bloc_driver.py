"""What a bloc does in its year: open, propose, score, vote, report."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any

from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.ballot.ballot import Choice
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.requests import Propose, Withdraw
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.requests import (
    AdoptScores,
    CrossCheckScore,
    OnRound,
    OpenBallot,
    OpenRound,
    ReportRound,
    SubmitSelfScore,
)
from suyton.domain.round.score_table import FinalScore
from suyton.domain.rules.terms import CommendationKind, Route, Station
from suyton.domain.units.organisation import BlocYear
from tests.factories.blanks import MERIT, blank_nomination, blank_round, pack_of
from tests.support.case_driver import DOSSIER, FIRST, INVENTED, CaseDriver
from tests.support.people import LONG_AGO
from workflows.base import ids
from workflows.messages import NominationCase, RoundCase, VotesCast


@dataclass
class BlocDriver(CaseDriver):
    """One bloc and its units."""

    async def open_round(self, scores_due_in: timedelta = timedelta(days=10)) -> Receipt:
        return await self.begin_year(OpenRound(self.leader), scores_due_in)

    async def begin_year(self, request: OnRound, scores_due_in: timedelta = timedelta(days=300)) -> Receipt:
        """With the scores or with a plan, as ``request`` says."""
        now = await self.now()
        year = BlocYear(self.bloc, self.year, self.units[3], self.units[4], self.units)
        round_ = blank_round(year, now, scores_due_at=now + scores_due_in, **pack_of(self.rulebook))
        case = RoundCase(round_, self.rulebook, history_limit_events=self.history_limit_events)
        return await self.start("BlocRoundWorkflow", self.round_chain, case, request)

    @property
    def round(self) -> BlocRound:
        return self.database.records.get_round(self.round_id)

    @property
    def round_chain(self) -> str:
        return ids.round_workflow_id(self.round_id)

    def draft_nomination(self, unit: str, award: str, now: datetime) -> Nomination:
        return blank_nomination(self.round_id, unit, award, now, **pack_of(self.rulebook))

    async def propose(self, unit: str, award: str = MERIT, *, key: str = "", **fields: Any) -> str:
        """A unit proposes itself; the nomination's id. ``fields`` sets further fields of it."""
        nomination = replace(self.draft_nomination(unit, award, await self.now()), **fields)
        case = NominationCase(nomination, self.rulebook, history_limit_events=self.history_limit_events)
        request = Propose(self.officer(unit), "Thành tích", DOSSIER)
        await self.start("NominationWorkflow", nomination.chain, case, request, key=key)
        return nomination.id

    async def propose_outside_bloc(
        self, *route: Station, unit: str = FIRST, kind: CommendationKind = CommendationKind.SUDDEN, **fields: Any
    ) -> str:
        """The same where the certificate goes by these stations alone."""
        self.change_merit(routes=(Route(kind, route, INVENTED),))
        name = f"2023.{self.bloc}-{unit}.{MERIT}"
        return await self.propose(unit, id=name, round_id="", bloc_id="", kind=kind, route=route, **fields)

    async def withdraw(self, nomination: str, *, key: str = "") -> Receipt:
        request = Withdraw(self.officer(self.case(nomination).unit_id), "Đơn vị rút")
        return await self.act(f"nomination:{nomination}", request, key=key)

    async def score(self) -> None:
        """Each unit scores itself, one point less than the one before it; the next one checks, and
        the conference adopts."""
        finals = {unit: 98 - place for place, unit in enumerate(self.units)}
        units = list(finals)
        for unit, final in finals.items():
            request = SubmitSelfScore(self.officer(unit), unit, Decimal(final))
            await self.act(self.round_chain, request)
        for unit, checker in zip(units, units[1:] + units[:1], strict=True):
            check = CrossCheckScore(self.officer(checker), unit, checker, Decimal(finals[unit]))
            await self.act(self.round_chain, check)
        adopted = tuple(FinalScore(unit, Decimal(final)) for unit, final in finals.items())
        await self.act(self.round_chain, AdoptScores(self.leader, adopted))

    async def open_ballot(self, closes_in: timedelta = timedelta(days=1)) -> str:
        request = OpenBallot(self.leader, await self.now() + closes_in)
        await self.act(self.round_chain, request)
        return f"{self.round_id}.b1"

    async def vote(self, voters: Sequence[Actor], chosen: Sequence[str]) -> None:
        """Have each voter say yes to those chosen, and signal the turnout to the workflow."""
        for voter in voters:
            owned = self.database.outbox.list_pending_updates(100)
            assert not owned, "every turnout so far was relayed"
            ballot_id = self._open_ballot_of(voter)
            slate = self.database.records.get_ballot_view(ballot_id).ballot.slate
            names = (one.nomination_id for one in slate)
            choices = {name: Choice.YES if name in chosen else Choice.NO for name in names}
            await self._cast(ballot_id, voter, choices)

    async def vote_again(self, ballot_id: str, voters: Sequence[Actor], yes_votes: Mapping[str, int]) -> None:
        """In a second ballot so many of the voters say yes to each candidate, the others no."""
        for place, voter in enumerate(voters):
            choices = {name: Choice.YES if place < yes else Choice.NO for name, yes in yes_votes.items()}
            await self._cast(ballot_id, voter, choices)

    def _open_ballot_of(self, voter: Actor) -> str:
        tasks = self.database.records.list_user_tasks(voter, LONG_AGO.replace(year=2090))
        ballots = [task.subject for task in tasks if task.subject.startswith("ballot:")]
        return ballots[-1].removeprefix("ballot:")

    async def _cast(self, ballot_id: str, voter: Actor, choices: Mapping[str, Choice]) -> None:
        """Cast a paper, and signal the workflow as the API's relay does."""
        key = f"paper-{voter.account_id}"
        self.database.box.cast(ballot_id, voter, choices, key, await self.now())
        for word in self.database.outbox.list_pending_updates(100):
            turnout = word.turnout
            handle = self.client.get_workflow_handle(word.workflow_id)
            cast = VotesCast(turnout.ballot_id, turnout.cast, turnout.roll)
            await handle.signal("votes_cast", cast)
            self.database.outbox.delete_sent_updates([word.id])

    async def report(self, key: str = "") -> Receipt:
        request = ReportRound(self.leader, remark="Báo cáo của khối")
        return await self.act(self.round_chain, request, key=key)
