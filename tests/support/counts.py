"""A published count to show, to break and to count again: ten units, two candidates, one flag."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from hashlib import sha256

from suyton.domain.ballot.ballot import AwardBallotRule, Ballot, Candidate, Choice, Choices, Voter, tally_ballot
from suyton.domain.ballot.published_count import PublishedBallotPaper, PublishedCount
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Citation, Ratio
from suyton.domain.rules.rulebook import BallotRule
from tests.factories.blanks import FLAG

OPENED = datetime(2023, 11, 2, 1, 0, tzinfo=UTC)
HEALTH = "2023.vhxh.so-y-te.flag"
CULTURE = "2023.vhxh.so-vhttdl.flag"
RULE = BallotRule(
    threshold=Ratio(4, 5), quorum=Ratio(2, 3), secret=True, quota=1, citation=Citation("Điều 30 khoản 7", False)
)


def ballot(voters: int = 10) -> Ballot:
    """The bloc's ballot on two candidates for the flag."""
    return Ballot(
        id="2023.vhxh.b1",
        owner="round:2023.vhxh",
        workflow_id="round:2023.vhxh",
        slate=(
            Candidate(HEALTH, "so-y-te", "Sở Y tế", FLAG),
            Candidate(CULTURE, "so-vhttdl", "Sở Văn hóa, Thể thao và Du lịch", FLAG),
        ),
        rules=(AwardBallotRule(FLAG, RULE),),
        voter_role=Role.UNIT_OFFICER,
        roll=tuple(Voter(f"u{n}", f"Đơn vị {n}") for n in range(voters)),
        electorate=voters,
        opens_at=OPENED,
        closes_at=OPENED + timedelta(days=2),
        secret=True,
        title="Khối Văn hóa - Xã hội",
    )


def fake_paper_hash(number: int) -> str:
    return sha256(f"sealed {number}".encode()).hexdigest()


def build_published_count_from_letters(
    voters: int = 10, *, health: str = "yyyyyyyyn", culture: str = "nnnnnnnny"
) -> PublishedCount:
    """A count of papers given by their first letters, one letter a paper: y, n or a."""
    choice_by_letter = {choice.value[0]: choice for choice in Choice}
    papers: list[Choices] = [
        {HEALTH: choice_by_letter[health_letter], CULTURE: choice_by_letter[culture_letter]}
        for health_letter, culture_letter in zip(health, culture, strict=True)
    ]
    held = ballot(voters)
    ranking = ((HEALTH,), (CULTURE,))
    return PublishedCount(
        ballot=held,
        sealed=tuple(sorted(fake_paper_hash(n) for n in range(len(papers)))),
        papers=tuple(PublishedBallotPaper(paper) for paper in papers),
        opinions=(),
        ranking=ranking,
        tally=tally_ballot(held, papers, ranking),
    )


def with_votes(held: PublishedCount, yes: int) -> PublishedCount:
    """The same count with another number of votes for the first on the slate."""
    first, *rest = held.tally.lines
    return replace(held, tally=replace(held.tally, lines=(replace(first, yes=yes), *rest)))
