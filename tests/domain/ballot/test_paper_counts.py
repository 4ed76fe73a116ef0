"""A count from paper passes the checks of a count held here, and gives the same tally.

`ENTRY` is the count of a vote on paper on one item: 14 of 15 members were present, and the item got 13 yes votes.
`ENTERED` is the sitting while that count awaits its confirmation.
"""

from dataclasses import replace
from datetime import timedelta

import pytest

from suyton.domain import errors
from suyton.domain.ballot.ballot import Choice, tally_ballot
from suyton.domain.ballot.paper_count import PaperVotes, check_paper_count, tally_paper_count
from suyton.domain.consistency.votes import verify_paper_counts_confirmed
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import AnnulPaperVote
from suyton.domain.rules.award_rules import PaperForm, Recusal
from suyton.domain.sitting import paper_vote
from suyton.domain.sitting.minutes import build_sitting_minutes
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.requests import ConfirmPaperCount
from tests.domain.ballot.paper_counts import CONVENED, ENTERED, ENTRY, ITEM_ID, PRESENT, STANDING_OFFICER
from tests.domain.cases import (
    NOW,
    apply_request,
    build_nomination,
    build_rulebook,
    build_sitting,
)

CONFIRMED = apply_request(ENTERED, ConfirmPaperCount(STANDING_OFFICER, ENTERED.paper_counts[0].ballot_id)).state
(COUNT,) = CONFIRMED.paper_counts
BALLOT = paper_vote.build_paper_ballot(CONFIRMED, COUNT, build_rulebook())


def with_rule(**terms):
    return replace(BALLOT, rules=tuple(replace(line, rule=replace(line.rule, **terms)) for line in BALLOT.rules))


def test_the_tally_is_that_of_the_same_votes_in_a_box():
    papers = [{ITEM_ID: choice} for choice in (*[Choice.YES] * 13, Choice.NO, Choice.ABSTAIN)]
    tally = tally_paper_count(BALLOT, COUNT)
    assert tally == tally_ballot(BALLOT, papers)
    (line,) = build_sitting_minutes(replace(CONFIRMED, tally=tally)).lines
    assert (line.issued, line.returned, line.opinions) == (14, 14, 1)


@pytest.mark.parametrize(
    ("slip", "error"),
    [
        ({"minutes": None}, errors.PaperNotAttached),
        ({"held_at": NOW + timedelta(hours=1)}, errors.DayAhead),
        ({"present": PRESENT[:3]}, errors.QuorumLost),
        ({"present": (*PRESENT, "stranger")}, errors.NotASeat),
        ({"ballot_papers": 15, "written_opinions": 0}, errors.MorePapersThanVoters),
        ({"ballot_papers": 13, "written_opinions": 2}, errors.MorePapersThanVoters),
        ({"ballot_papers": 2, "votes": (PaperVotes(ITEM_ID, yes=3),)}, errors.TooFewPapers),
        ({"votes": (PaperVotes(ITEM_ID, yes=14),)}, errors.VotesDoNotAddUp),
        ({"votes": (PaperVotes(ITEM_ID, yes=15, no=1),)}, errors.VotesDoNotAddUp),
        ({"votes": ()}, errors.VotesMissing),
        ({"votes": (*ENTRY.votes, PaperVotes("other", yes=15))}, errors.BallotPaperHasUnknownNames),
        ({"votes": ENTRY.votes * 2}, errors.VotesListedTwice),
    ],
)
def test_minutes_that_no_valid_vote_could_give_are_refused(slip, error):
    with pytest.raises(error):
        apply_request(CONVENED, replace(ENTRY, **slip))


def test_the_form_of_the_paper_and_recusals_limit_the_figures():
    with pytest.raises(errors.NotAMark):
        check_paper_count(with_rule(form=PaperForm.CHOOSE), COUNT)
    recusing = with_rule(recusal=Recusal.DROPS)
    recusing = replace(recusing, slate=(replace(recusing.slate[0], unit_id=PRESENT[0]),))
    with pytest.raises(errors.VotesDoNotAddUp):
        check_paper_count(recusing, COUNT)
    check_paper_count(recusing, replace(COUNT, votes=(PaperVotes(ITEM_ID, yes=14),)))


def test_a_place_that_an_allowance_lost_before_the_confirmation_is_not_given():
    used_up = {CONVENED.agenda[0].award_id: 0}
    confirmed = apply_request(ENTERED, ConfirmPaperCount(STANDING_OFFICER, COUNT.ballot_id, places_left=used_up)).state
    tally = tally_paper_count(paper_vote.build_paper_ballot(confirmed, COUNT, build_rulebook()), COUNT)
    assert tally.line(ITEM_ID).result == "over_quota"


def test_a_correction_keeps_the_scan_and_must_be_read_before_it_is_confirmed():
    corrected = apply_request(ENTERED, replace(ENTRY, votes=(PaperVotes(ITEM_ID, yes=15),), minutes=None)).state
    assert [count.minutes for count in corrected.paper_counts] == [ENTRY.minutes]
    with pytest.raises(errors.CaseChanged):
        apply_request(corrected, ConfirmPaperCount(STANDING_OFFICER, COUNT.ballot_id))


def test_a_count_from_paper_does_not_replace_a_vote_that_is_open_here():
    with pytest.raises(errors.WrongStage):
        apply_request(build_sitting(SittingStage.VOTING), ENTRY)


def test_a_result_of_a_vote_held_here_cannot_be_annulled():
    with pytest.raises(errors.NotVotedOnPaper):
        apply_request(build_nomination(NominationStage.NOT_RECOMMENDED), AnnulPaperVote(STANDING_OFFICER, "Wrong"))


def test_a_count_that_its_author_confirmed_violates_an_invariant():
    tally = tally_paper_count(BALLOT, COUNT)
    assert not list(verify_paper_counts_confirmed("sitting:s", tally, (COUNT,)))
    assert list(verify_paper_counts_confirmed("sitting:s", tally, (replace(COUNT, confirmed_by=COUNT.entered_by),)))
