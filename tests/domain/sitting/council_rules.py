"""A rulebook with awards that the council votes on."""

from suyton.domain.rules.award_rules import Ratio
from tests.domain.cases import FLAG, MERIT, build_award_rule, build_ballot_rule, build_rulebook

COUNCIL_RULES = build_rulebook(
    build_award_rule(FLAG, council=build_ballot_rule(Ratio(4, 5), quorum=Ratio(4, 5))),
    build_award_rule(MERIT, council=build_ballot_rule(Ratio(1, 2), quorum=Ratio(2, 3))),
)
