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
    line = TallyLine(build_nomination().id, "A", build_nomination().award_id, 2, 1, 0, 2, result)
    return Tally("b", 4, 3, 2, result is not LineResult.QUORUM_MISSED, (line,))
