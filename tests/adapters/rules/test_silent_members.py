"""Silent members are never left out of a count that a decree takes over all members."""

from dataclasses import replace

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.rules import sitting_and_decision_rules
from suyton.domain.rules.award_rules import Citation
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from suyton.domain.rules.sitting_and_decision_rules import CaseRules
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.vote_entitlement import count_electorate
from tests.domain.cases import build_sitting
from tests.factories.blanks import FLAG, MERIT

FIGHTER = "provincial_emulation_fighter"
LEFT_OUT = OwnRule(
    "policy.unreturned_opinions", award_id="", value=("left_out",), citation=Citation("Điều 1", confirmed=False)
)


def load_from_file():
    return RulePacks.load(overlay="son-ha").packs()[-1]


def load_from_page():
    return RulePacks.load(overlay="").apply_province_rules(OwnRules(edition=1, rules=(LEFT_OUT,))).packs()[-1]


def count_with_three_silent(rulebook, *award_ids):
    case = build_sitting(SittingStage.VOTING)
    agenda = tuple(replace(case.agenda[0], nomination_id=award_id, award_id=award_id) for award_id in award_ids)
    present = tuple(seat.account_id for seat in case.seats[:12])
    return count_electorate(replace(case, agenda=agenda, present=present), rulebook)


@pytest.mark.parametrize("load", [load_from_file, load_from_page])
def test_an_agenda_with_a_flag_or_a_fighter_is_counted_over_all_members(load):
    rulebook = load()
    agendas = ([FLAG], [FIGHTER], [MERIT, FLAG], [MERIT])
    assert [count_with_three_silent(rulebook, *agenda) for agenda in agendas] == [15, 15, 15, 12]


def test_an_older_case_keeps_its_count_and_shares_no_sitting_that_would_change_it():
    new = load_from_file()
    old = new.with_awards(replace(award, counts_all_members=None) for award in new.awards)
    assert count_with_three_silent(old, FLAG) == 12

    def can_share(*cases):
        return not any(sitting_and_decision_rules.list_sitting_refusals(CaseRules(*case) for case in cases))

    assert can_share((new, MERIT), (new, FLAG))
    assert can_share((old, FLAG), (old, MERIT), (new, MERIT))
    assert not can_share((old, FLAG), (new, FLAG))
    assert not can_share((old, MERIT), (new, FIGHTER))
