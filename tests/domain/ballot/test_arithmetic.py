"""The arithmetic of a count is shown so that anybody can do it again."""

from dataclasses import replace

from suyton.domain.ballot.ballot import LineResult, tally_ballot
from suyton.domain.ballot.published_count import Arithmetic, LineSum, QuotaSum, explain_tally_arithmetic
from suyton.domain.rules.award_rules import Ratio
from tests.domain.cases import FLAG, MERIT, build_ballot, build_ballot_rule, build_candidate, tally_of

SLATE = (build_candidate("a", FLAG), *(build_candidate(name, MERIT) for name in "bcd"))
RULES = {
    FLAG: build_ballot_rule(Ratio(4, 5), Ratio(2, 3)),
    MERIT: build_ballot_rule(Ratio(1, 2, more_than=True), Ratio(1, 2), quota=2),
}
BOX = build_ballot(SLATE, electorate=15, rules=RULES)


def work_out_count(cast: int, *votes: int) -> Arithmetic:
    """Of so many papers, with this many yes-votes for each candidate."""
    return explain_tally_arithmetic(BOX, tally_of(BOX, cast, votes))


def test_each_line_names_its_share_its_base_and_what_both_come_to():
    worked = work_out_count(12, 11, 8, 3, 3)
    flag = SLATE[0]
    merit = SLATE[1]
    assert worked.lines[0] == LineSum(
        flag.nomination_id, "Unit a", FLAG, "4/5", base=15, needed=12, yes=11, result=LineResult.BELOW_THRESHOLD
    )
    assert worked.lines[1] == LineSum(
        merit.nomination_id, "Unit b", MERIT, ">1/2", base=15, needed=8, yes=8, result=LineResult.CARRIED
    )


def test_the_quorum_shown_is_the_strictest_on_the_slate():
    assert work_out_count(12, 0, 0, 0, 0).quorum_share == "2/3"
    empty = build_ballot(slate=(), electorate=15, rules=RULES)
    assert explain_tally_arithmetic(empty, tally_ballot(empty, [{}])).quorum_share == ""


def test_a_quota_is_shown_where_more_passed_than_may_go_in():
    passed = work_out_count(12, 12, 10, 9, 8)
    assert passed.quotas == (QuotaSum(MERIT, quota=2, passed=3, carried=2),)
    tied = work_out_count(12, 12, 10, 9, 9)
    assert tied.quotas == (QuotaSum(MERIT, quota=2, passed=3, carried=1),)
    assert work_out_count(12, 12, 10, 9, 7).quotas == ()
    assert work_out_count(9, 9, 9, 9, 9).quotas == ()


def test_the_base_is_the_counts_own_if_it_left_out_silent_members():
    flag = explain_tally_arithmetic(BOX, tally_of(replace(BOX, electorate=13), cast=13, votes=(11, 0, 0, 0))).lines[0]
    assert (flag.needed, flag.base) == (11, 13)
