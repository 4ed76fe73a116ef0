"""Temporal payload sizes for the largest sitting: tens of members, hundreds of items."""

from dataclasses import replace
from datetime import UTC, datetime

from temporalio.contrib.pydantic import pydantic_data_converter

from bench.ballots.slates import AWARD, new_ballot, paper
from suyton.adapters.rules import RulePacks
from suyton.domain.ballot.ballot import Ballot, tally_ballot
from suyton.domain.ballot.vote_progress import BallotCount
from suyton.domain.roles_and_permissions import Role
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Opinion, Sitting
from suyton.domain.units.organisation import Council, Seat
from tests.factories.blanks import blank_sitting
from workflows.messages import SittingCase

MEMBERS = 15
ABSENT = 5
ITEMS = 300
YEAR = 2024


async def report() -> None:
    """Print the payload sizes for a sitting of fifteen, five of whom answer in writing.

    The payloads are the ballot, the counting activity's input with the written opinions, and the
    whole case with its rules as passed to continue-as-new.
    """
    ballot = new_ballot(MEMBERS, ITEMS, Role.COUNCIL_MEMBER, "m{:02}")
    now = datetime.now(UTC)
    answers = tuple(paper(ballot, place) for place in range(MEMBERS))
    opinions = answers[:ABSENT]
    count_input = BallotCount(ballot=ballot, opinions=opinions, ranking=(), key="count", at=now)

    tally = tally_ballot(ballot, answers)
    sitting = replace(
        _sitting(ballot, now),
        opinions=tuple(
            Opinion(voter.id, voter.name, opinion, now) for voter, opinion in zip(ballot.roll, opinions, strict=False)
        ),
        tally=tally,
    )
    case = SittingCase(sitting, RulePacks.load().select_rulebook_for_year(YEAR).to_vote_on([AWARD]))

    print(
        f"\na sitting of {MEMBERS} over {ITEMS} items, as payloads (2 MB at most): "
        f"ballot {await _kb(ballot):.0f} kB, with opinions {await _kb(count_input):.0f} kB, "
        f"the case at its end {await _kb(case):.0f} kB"
    )


def _sitting(ballot: Ballot, now: datetime) -> Sitting:
    seats = tuple(Seat(voter.id, voter.name, "member") for voter in ballot.roll)
    blank = blank_sitting(
        "s-bench", Council(id="council", name="Council", province_id="bench", founding_decision="1", seats=seats), now
    )
    present = tuple(voter.id for voter in ballot.roll[ABSENT:])
    return replace(blank, agenda=ballot.slate, stage=SittingStage.CONCLUDED, present=present)


async def _kb(value: object) -> float:
    payloads = await pydantic_data_converter.encode([value])
    return sum(len(payload.data) for payload in payloads) / 1000
