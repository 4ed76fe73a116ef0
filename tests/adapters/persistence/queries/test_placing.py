"""The progress of a list is derived from its nominations."""

from datetime import timedelta

import pytest

from suyton.domain.authority import SYSTEM_ACTOR
from suyton.domain.decision import outcomes
from suyton.domain.nomination.bodies import record_act_from_other_case
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.procedure import Act
from suyton.domain.round.requests import ReportRound
from suyton.domain.signals import Occasion
from suyton.domain.sitting import outcomes as sitting_outcomes
from suyton.domain.sitting.procedure import SittingAct
from suyton.domain.sitting.requests import AddItems, Postpone, TakeBackSittingAct
from tests.factories.blanks import MERIT
from tests.factories.registrar import MINUTES, Registrar

pytestmark = pytest.mark.proof

A = NominationAct


@pytest.fixture
def there(database, monkeypatch):
    monkeypatch.setattr("suyton.domain.placing.MAX_SYNCHRONOUS_LIST_SIZE", 2)
    return Registrar.begin(database)


def progress(there, case):
    found = there.database.records.get_nomination_update_progress(case.chain)
    return found.placed, found.total


def record_acts(there, acts, count=None):
    """Record the first of these acts, as the nominations' workflows would."""
    for name, body in [*acts][:count]:
        case, act = there.database.records.get_nomination(name), Act(body.key, SYSTEM_ACTOR, there.now, "x")
        there.record_and_reload(record_act_from_other_case(case, body, act, there.rulebook))


def test_each_kind_of_list_counts_who_has_recorded_its_last_act(there):
    records = there.database.records
    leader = records.get_bloc_year("vhxh", 2023).leader_unit_id
    round_ = there.scored(there.round("vhxh", 2023, leader), leader)
    units = [line.unit_id for line in round_.scores]
    cases = [there.proposed(round_, unit, MERIT) for unit in units[:3]]

    def place(case, act, **ids):
        for number, one in enumerate(cases):
            assert progress(there, case) == (number, 3)
            assert records.count_nominations_awaiting_update(case.chain) == 3 - number
            assert records.count_nominations_awaiting_update("", [one.id]) == 3 - number
            cases[number] = there.process(one, act, **ids)
            assert records.count_nominations_awaiting_update("", [one.id]) == 0
        assert progress(there, case) == (3, 3)

    round_ = there.ballot_opened(round_, leader, cases)
    place(round_, A.PLACE_ON_SLATE)
    there.voted(round_, units)
    round_ = there.counted(round_)
    place(round_, A.ACCLAIM)
    place(there.done(round_, ReportRound(there.actor(leader), (MINUTES,))), A.REPORT)

    cases = [there.appraise(one) for one in cases]
    sitting, secretary = there.sitting("s-1", cases[:1]), there.actor("thu-ky")
    assert (progress(there, sitting), records.count_nominations_awaiting_update(sitting.chain)) == ((0, 1), 0)
    record_acts(there, sitting_outcomes.list_acts_on_convening(sitting))
    before = there.done(sitting, Postpone(secretary, there.now + timedelta(days=2), "Bận"))
    assert progress(there, before) == (0, 1)
    record_acts(there, sitting_outcomes.list_acts_on_postponement(before, "Bận"))
    assert progress(there, before) == (1, 1)
    ids = tuple(one.id for one in cases[1:])
    added = there.done(before, AddItems(secretary, ids, tuple(cases[1:])))
    assert progress(there, added) == (1, 3)
    (placed,) = sitting_outcomes.derive_signals(added, Occasion(SittingAct.ADD_ITEMS, nomination_ids=ids))
    record_acts(there, placed.acts)
    assert progress(there, added) == (3, 3)  # the added ones never hear of the postponement
    undone = there.done(added, TakeBackSittingAct(secretary, before=before))
    assert progress(there, undone) == (1, 3)

    cases = [there.process(records.get_nomination(one.id), A.RECOMMEND) for one in cases]
    draft = there.decision("d-1", tuple(cases))
    place(draft, A.PLACE_ON_DECISION, decision_id=draft.id)
    place(there.issued(draft), A.AWARD)

    correction = there.correcting("d-2", draft.id, tuple(cases))
    assert progress(there, correction) == (3, 3)
    correction = there.issued(correction)
    record_acts(there, outcomes.list_acts_on_issue(correction), 2)
    assert progress(there, correction) == (2, 3)
    assert [records.count_nominations_awaiting_update("", [one.id]) for one in cases] == [0, 0, 1]
