"""What each award is in each pack: for whom, who decides and signs, ballots, routes, papers, prize."""

from datetime import date
from decimal import Decimal

from suyton.domain.rules.award_rules import PaperForm, Route, TieRule
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule
from tests.adapters.rules.tables.table import SINCE_2024, YEAR, Table, awards, get_rulebook, overlays, rows, words
from tests.support.rows import check_each_row

ELECTORATES = (10, 15, 17)
"""N for which the tables say how many votes and how many voters it takes."""

WAGE_DAY = date(2024, 7, 1)
"""From this day on the base wage is 2,340,000 VND, at which the tables give the amounts."""

of_every_award = check_each_row({f"{row[0]}/{row[1]}": row for row in awards()})


def _name(route: Route) -> str:
    return f"{route.kind}{'_within' * route.within}"


def _in_pack(terms: object, pack_id: str) -> object:
    return terms[pack_id] if isinstance(terms, dict) else terms


def get_award(pack_id: str, award_id: str, overlay: str = "") -> AwardRule:
    return get_rulebook(pack_id, overlay).award(award_id)


@of_every_award
def test_each_award_has_the_subjects_and_the_deciding_office_of_its_table(pack_id, award_id, table):
    award = get_award(pack_id, award_id)
    assert {kind.value for kind in award.subjects} == set(words(table["subjects"]))
    assert award.decided_by == _in_pack(table["decided_by"], pack_id)
    if "signed_for_by" in table:
        assert [role.value for role in award.signed_for_by] == list(words(table["signed_for_by"]))
    assert award.candidates is CandidateRule(table.get("candidates", "any_member"))


@of_every_award
def test_each_award_has_the_routes_and_dossiers_of_its_table(pack_id, award_id, table):
    award = get_award(pack_id, award_id)
    routes = {_name(route): " ".join(route.stations) for route in award.routes}
    assert routes == table["routes"]
    kinds = {route.kind for route in award.routes}
    papers = {kind.value: " ".join(award.papers(kind)) for kind in kinds}
    assert papers == table["dossier"]


@of_every_award
def test_each_award_has_the_ballot_rules_of_its_table(pack_id, award_id, table):
    award = get_award(pack_id, award_id)
    assert award.begins_in_bloc is ("bloc" in table)
    if "bloc" in table:
        _assert_rule_agrees(award.bloc_ballot, table["bloc"])
    _assert_rule_agrees(award.council_ballot, table["council"])


def _assert_rule_agrees(rule: BallotRule, table: Table) -> None:
    assert [rule.threshold.least_of(total) for total in ELECTORATES] == table["votes"]
    assert [rule.quorum.least_of(total) for total in ELECTORATES] == table["quorum"]
    assert rule.quota == table.get("quota")
    assert rule.tie is TieRule(table.get("tie", "ranking"))
    assert rule.form is PaperForm(table.get("form", "each"))
    assert rule.marks == table.get("marks")
    assert rule.secret


@of_every_award
def test_each_award_has_the_prize_money_of_its_table(pack_id, award_id, table):
    rulebook = get_rulebook(pack_id)
    prizes = {prize.subject.value: prize.multiple for prize in get_award(pack_id, award_id).prizes}
    assert set(prizes) == set(table["prizes"])
    if prizes:
        (wage,) = (base_wage.vnd for base_wage in rulebook.base_wages if base_wage.valid_from == WAGE_DAY)
        amounts = {subject: multiple * Decimal(wage) for subject, multiple in prizes.items()}
        assert amounts == table["prizes"]


@of_every_award
def test_each_award_has_the_submission_deadline_of_its_table(pack_id, award_id, table):
    cut_off = get_award(pack_id, award_id).cut_off
    assert (cut_off and cut_off.day_of(YEAR)) == table.get("cut_off_of_2024")


@check_each_row({str(row): (row,) for row in rows()})
def test_a_ground_asks_for_these_papers_besides_the_dossier(row):
    award = get_award(row.pack_id, row.award_id)
    assert award.evidence(row.ground_id) == row.papers
    grounds = {ground.id: ground for ground in award.grounds}
    if row.ground_id in grounds:
        ground = grounds[row.ground_id]
        assert {kind.value for kind in ground.kinds} == set(row.kinds)
        assert {kind.value for kind in ground.subjects} == set(row.subjects)


@check_each_row(
    {f"{pack_id}+{row[0]}/{row[1]}": (pack_id, *row) for pack_id in SINCE_2024.split() for row in overlays()}
)
def test_a_province_sets_its_own(pack_id, overlay, award_id, table):
    plain = get_award(pack_id, award_id)
    ours = get_award(pack_id, award_id, overlay)
    _assert_rule_agrees(ours.council_ballot, table["council"])
    if "bloc" in table:
        _assert_rule_agrees(ours.bloc_ballot, table["bloc"])
    else:
        assert ours.bloc_ballot == plain.bloc_ballot
    for route in ours.routes:
        if _name(route) in table.get("routes", {}):
            assert " ".join(route.stations) == table["routes"][_name(route)]
        else:
            assert route in plain.routes
    if "cut_off_of_2024" in table:
        assert ours.cut_off
        assert ours.cut_off.day_of(YEAR) == table["cut_off_of_2024"]
    assert (ours.grounds, ours.requirements) == (plain.grounds, plain.requirements)
    assert ours.prizes == plain.prizes
