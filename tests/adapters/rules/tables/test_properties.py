"""What holds of every award of every pack, with each province's overlay: votes, routes, holds, years."""

from collections.abc import Iterator
from dataclasses import replace
from fractions import Fraction
from operator import ge, gt

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from suyton.adapters.rules import RulePacks
from suyton.domain.ballot.ballot import LineResult, Tally
from suyton.domain.errors import CaseHeld, DomainError
from suyton.domain.nomination.incidents.holds import Hold, HoldCause
from suyton.domain.nomination.procedure import (
    CLOSED_STAGES,
    ENTRY_STAGE_BY_STATION,
    PROCEDURE,
    NominationAct,
    NominationStage,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.transitions import ACTS_BLOCKED_BY_HOLD, apply_nomination_act
from suyton.domain.procedure import Act
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Answer, Honour, Rating, RatingLevel, RecordedHold
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.rules.award_rules import LAST_STATION_BY_AUTHORITY, Measure, Ratio, Station, SubjectKind
from suyton.domain.rules.rulebook import AwardRule, BallotRule
from tests.adapters.rules.tables.table import YEAR, awards, build_row_claim, get_rulebook, record_of, rows
from tests.domain.cases import FLAG, NOW, build_actor, build_ballot, build_candidate, build_nomination, tally_of
from tests.support.rows import check_each_row

pytestmark = pytest.mark.slow

OVERLAYS = ("", "bac-kan", "son-ha")
LARGEST_BODY = 100
RANK = {Answer.NOT_ELIGIBLE: 0, Answer.CANNOT_TELL: 1, Answer.ELIGIBLE: 2}


def _every_award() -> Iterator[tuple[str, AwardRule]]:
    for overlay in OVERLAYS:
        for rulebook in RulePacks.load(overlay=overlay).packs():
            for award in rulebook.awards:
                yield f"{rulebook.pack_id}{'+' * bool(overlay)}{overlay}/{award.id}", award


EVERY_AWARD = tuple(_every_award())
on_every_route = check_each_row(
    {
        f"{name}/{route.kind}{'_within' * route.within}": (award, route.stations)
        for name, award in EVERY_AWARD
        for route in award.routes
    }
)
BALLOT_RULES = {
    f"{rule.threshold} of {rule.quorum}": rule
    for _, award in EVERY_AWARD
    for rule in (award.bloc_ballot, award.council_ballot)
}
"""Every pair of threshold and quorum that any pack sets."""


def _least(share: Ratio, total: int) -> int:
    """Find by brute force the smallest number of voters that reaches this share."""
    fraction = Fraction(share.numerator, share.denominator)
    enough = gt if share.more_than else ge
    return next(votes for votes in range(total + 1) if enough(Fraction(votes, total), fraction))


def _counted(rule: BallotRule, total: int, yes: int, no: int) -> Tally:
    box = build_ballot((build_candidate(),), electorate=total, rules={FLAG: replace(rule, quota=None)})
    return tally_of(box, yes + no, [yes])


@pytest.mark.parametrize("rule", BALLOT_RULES.values(), ids=BALLOT_RULES)
def test_votes_and_quorum_are_exact_for_every_body_up_to_a_hundred(rule):
    for total in range(1, LARGEST_BODY + 1):
        enough = _least(rule.threshold, total)
        quorum = _least(rule.quorum, total)
        assert (rule.threshold.least_of(total), rule.quorum.least_of(total)) == (enough, quorum)
        met = _counted(rule, total, enough, total - enough)
        assert (met.lines[0].result, met.lines[0].needed) == (LineResult.CARRIED, enough)
        one_less = _counted(rule, total, enough - 1, total - enough + 1)
        assert one_less.lines[0].result is LineResult.BELOW_THRESHOLD
        assert met.quorum_needed == quorum
        assert _counted(rule, total, quorum, no=0).quorum_met
        assert not _counted(rule, total, quorum - 1, no=0).quorum_met


def test_the_rules_of_the_packs_are_those_that_the_notes_name():
    thresholds = {str(rule.threshold) for rule in BALLOT_RULES.values()}
    quorums = {str(rule.quorum) for rule in BALLOT_RULES.values()}
    assert (thresholds, quorums) == ({"1/2", ">1/2", "4/5", "9/10"}, {"2/3", "3/4", "4/5"})


A = NominationAct
S = NominationStage
FORWARD = (
    *(A.PROPOSE, A.PLACE_ON_SLATE, A.ACCLAIM, A.REPORT, A.RECORD_UNIT_DECISION, A.PASS_APPRAISAL),
    *(A.PLACE_ON_AGENDA, A.RECOMMEND, A.PLACE_ON_DECISION),
)
"""What moves a case on where nothing befalls it; the last act depends on the route's end."""

ACTORS = {role: build_actor(role) for role in (Role.UNIT_OFFICER, Role.STANDING_OFFICER)}
ACTORS[Role.PROCESS] = SYSTEM_ACTOR


def _done(case: Nomination, what: NominationAct) -> Nomination:
    (who,) = {role for row in PROCEDURE.transitions if row.act is what for role in row.roles}
    return apply_nomination_act(case, what, Act(f"k{case.revision}", ACTORS[who], NOW, "a reason")).state


def _allowed(case: Nomination, what: NominationAct) -> bool:
    return any(row.act is what and case.stage in row.at for row in PROCEDURE.transitions)


def _onward(case: Nomination) -> Nomination:
    """The next stage of a case to which nothing happens: there is one way, and it is given."""
    last = A.FORWARD if case.route[-1] is Station.FORWARDING else A.AWARD
    (what,) = [act for act in (*FORWARD, last) if _allowed(case, act)]
    return _done(case, what)


def _walk(stations: tuple[Station, ...]) -> Iterator[Nomination]:
    """A case at every stage of its route, to the end."""
    case = replace(build_nomination(), route=stations)
    yield case
    while case.stage not in CLOSED_STAGES:
        assert case.revision < 20, "it goes round in circles"
        case = _onward(case)
        yield case


@on_every_route
def test_every_route_ends_where_its_award_is_decided(award, stations):
    seen = [case.stage for case in _walk(stations)]
    assert len(set(seen)) == len(seen)
    assert {ENTRY_STAGE_BY_STATION[station] for station in stations} <= set(seen)
    upward = LAST_STATION_BY_AUTHORITY[award.decided_by] is Station.FORWARDING
    assert seen[-1] is (S.FORWARDED if upward else S.AWARDED)


@on_every_route
def test_a_hold_stops_every_act_that_it_must_at_every_stage_of_every_route(award, stations):
    stopped = set()
    for case in _walk(stations):
        held = replace(case, holds=(Hold("h1", HoldCause.INSPECTION, NOW, "a matter"),))
        for what in ACTS_BLOCKED_BY_HOLD:
            with pytest.raises(CaseHeld if _allowed(held, what) else DomainError):
                _done(held, what)
            stopped |= {what} if _allowed(held, what) else set()
    # Whatever the route, the act that would end it with the award is among those stopped.
    assert stopped & {A.AWARD, A.FORWARD, A.RECORD_UNIT_DECISION}


@check_each_row({str(row): (row,) for row in rows()})
def test_a_hold_on_record_blocks_whatever_suffices(row):
    general = {rule.id.value for rule in get_rulebook(row.pack_id).general}
    if "hold" not in general:
        assert row.pack_id == "2017-10"  # the notes give the rule for the decrees of 2023 and 2025
        return
    record = record_of(row.subjects[0], row.facts)
    claim = build_row_claim(row, row.kinds[0], row.facts, naming_ground=True)
    day = claim.on or NOW.date().replace(year=YEAR, month=12, day=31)
    held = replace(record, holds=(RecordedHold("complaint", day),))
    assert judge_eligibility(record, claim, get_rulebook(row.pack_id)).answer is Answer.ELIGIBLE
    assert judge_eligibility(held, claim, get_rulebook(row.pack_id)).answer is Answer.NOT_ELIGIBLE


ROWS_OF = {
    (pack_id, award_id): tuple(row for row in rows() if (row.pack_id, row.award_id) == (pack_id, award_id))
    for pack_id, award_id, _ in awards()
}


@pytest.mark.parametrize(("pack_id", "award_id"), ROWS_OF, ids=["/".join(pack_and_award) for pack_and_award in ROWS_OF])
@given(data=st.data())
@settings(max_examples=30)
def test_another_qualifying_year_never_makes_a_claim_worse(pack_id, award_id, data):
    """Whatever part of the facts is on record, for whichever subject, on any ground or on none.

    Only what has rewarded the claimed year already, or one counted with it, stands against it.
    """
    row = data.draw(st.sampled_from(ROWS_OF[pack_id, award_id]))
    facts = data.draw(st.lists(st.sampled_from(row.facts), unique=True).map(tuple))
    known = data.draw(st.frozensets(st.integers(YEAR - 6, YEAR)))
    subject = data.draw(st.sampled_from([kind.value for kind in SubjectKind]))
    claim = build_row_claim(row, data.draw(st.sampled_from(row.kinds)), facts, naming_ground=data.draw(st.booleans()))
    record = record_of(subject, facts, known)
    year = data.draw(st.integers(YEAR - 6, YEAR))
    rulebook = get_rulebook(pack_id)
    before = RANK[judge_eligibility(record, claim, rulebook).answer]
    rated = replace(record, ratings=(*record.ratings, Rating(year, RatingLevel.EXCELLENT)))
    assert RANK[judge_eligibility(rated, claim, rulebook).answer] >= before
    for honour in _honours(rulebook.award(award_id)):
        more = replace(record, honours=(*record.honours, Honour(honour, year)))
        if rulebook.rewards_year(award_id, claim.kind) and honour == award_id:
            if year == claim.year:
                assert judge_eligibility(more, claim, rulebook).answer is Answer.NOT_ELIGIBLE
            continue
        assert RANK[judge_eligibility(more, claim, rulebook).answer] >= before, honour


def _honours(award: AwardRule) -> set[str]:
    """Return the honours that the award builds on, and the award itself."""
    conditions = [*award.requirements, *(condition for ground in award.grounds for condition in ground.conditions)]
    required = {
        what
        for condition in conditions
        if condition.measure in {Measure.HONOUR, Measure.RATING_OR_HONOUR}
        for what in condition.any_of
    }
    return {award.id, *required} - {level.value for level in RatingLevel}
