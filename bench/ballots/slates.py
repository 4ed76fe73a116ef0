"""Factories for benchmark ballots of any size, and for their papers."""

import uuid
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

from suyton.domain.ballot.ballot import AwardBallotRule, Ballot, Candidate, Choice, Choices, Voter
from suyton.domain.roles_and_permissions import Actor, Appointment, Role
from suyton.domain.rules.award_rules import Citation, Ratio
from suyton.domain.rules.rulebook import BallotRule

AWARD = "provincial_certificate_of_merit"
LONG_AGO = datetime(2020, 1, 1, tzinfo=UTC)
SOURCE = Citation("made for the measurement", confirmed=False)
RULE = BallotRule(Ratio(1, 2), Ratio(1, 2), secret=True, quota=None, citation=SOURCE)


def new_ballot(voters: int, names: int, role: Role = Role.UNIT_OFFICER, voter_id: str = "u{}") -> Ballot:
    """Build a secret ballot of ``voters`` over ``names`` nominations, open for an hour.

    ``voter_id`` is formatted with each voter's index. The ballot's id is also its workflow id.
    """
    ballot_id = f"bench.{uuid.uuid4().hex[:8]}"
    now = datetime.now(UTC)
    return Ballot(
        id=ballot_id,
        owner=f"sitting:{ballot_id}",
        workflow_id=ballot_id,
        slate=tuple(
            Candidate(f"2024.b1.u{place}.{AWARD}", f"u{place}", f"Đơn vị số {place}", AWARD) for place in range(names)
        ),
        rules=(AwardBallotRule(AWARD, RULE),),
        voter_role=role,
        roll=tuple(Voter(voter_id.format(place), f"Đơn vị số {place}") for place in range(voters)),
        electorate=voters,
        opens_at=now,
        closes_at=now + timedelta(hours=1),
        secret=True,
        title="Bench",
    )


def paper(ballot: Ballot, place: int) -> Choices:
    """Return the choices of the voter at this index: mostly yes, varying by voter."""
    return {
        line.nomination_id: Choice.NO if (place + at) % 7 == 0 else Choice.YES for at, line in enumerate(ballot.slate)
    }


def papers(ballot: Ballot) -> Iterator[tuple[Actor, Choices]]:
    """Yield an officer of each unit on the roll, with their choices."""
    for place, voter in enumerate(ballot.roll):
        officer = Actor(voter.id, voter.name, (Appointment(Role.UNIT_OFFICER, voter.id, LONG_AGO),))
        yield officer, paper(ballot, place)
