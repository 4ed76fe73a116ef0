"""A counted round and a concluded sitting, for the tests of their outcomes."""

from dataclasses import replace

from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round.procedure import RoundStage
from suyton.domain.sitting.procedure import SittingStage
from tests.domain.cases import build_award_rule, build_nomination, build_round, build_rulebook, build_sitting

COUNTED_ROUND = build_round(RoundStage.COUNTED)
CONCLUDED_SITTING = build_sitting(SittingStage.CONCLUDED)
RULES = build_rulebook(build_award_rule())
S = NominationStage
LISTED = replace(build_nomination(S.IN_COUNCIL), sitting_id=CONCLUDED_SITTING.id)
"""A nomination on the agenda of `CONCLUDED_SITTING`."""
AGENDA_ITEM = replace(CONCLUDED_SITTING.agenda[0], nomination_id=LISTED.id)


def build_one_line_tally(result: LineResult) -> Tally:
    """Build a count that gives the usual nomination this result."""
    line = TallyLine(
        nomination_id=build_nomination().id,
        unit_name="A",
        award_id=build_nomination().award_id,
        yes=2,
        no=1,
        abstain=0,
        needed=2,
        result=result,
    )
    return Tally(
        ballot_id="b",
        electorate=4,
        cast=3,
        quorum_needed=2,
        quorum_met=result is not LineResult.QUORUM_MISSED,
        lines=(line,),
    )
