"""The commonest writes send a fixed number of statements, whatever the length of a list."""

from dataclasses import replace
from decimal import Decimal

import pytest

from suyton.domain.errors import Unrecordable
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round.requests import SubmitSelfScore
from suyton.ports import Notice
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import NOW, build_officer
from tests.environments.province import load_rule_packs
from tests.support.statements import capture_statements

SAMPLE_PACK = {name: samples.PACK[name] for name in ("pack_id", "pack_sha256")}


def count(database, write, *given):
    with capture_statements(database.engine) as sent:
        write(*given)
    return len(sent)


def build_notices_to(*units):
    return [
        Notice(key=f"k:{unit_id}", role=Role.UNIT_OFFICER, scope_id=unit_id, subject="round:r", code="code", at=NOW)
        for unit_id in units
    ]


def count_notices(database, unit):
    return len(database.case_queries.list_notices(build_officer(unit), NOW).items)


def test_a_step_of_a_nomination_locks_reads_and_writes_state_entry_and_head(database):
    record = database.cases.record_nomination
    database.rulebooks.save_rulebooks([replace(load_rule_packs().select_rulebook_for_year(2023), **SAMPLE_PACK)], NOW)
    samples.store_nomination(database, NominationStage.IN_BLOC, "first")  # a process reads a pack's allowances once
    proposed = samples.build_proposal_step()
    award_check = 2 if database.engine.dialect.name == "postgresql" else 1  # SQLite needs no lock of its own
    assert count(database, record, proposed) == 8 + award_check
    placing = samples.build_keyed_act("placed", SYSTEM_ACTOR)
    placed = apply_nomination_act(proposed.state, NominationAct.PLACE_ON_SLATE, placing)
    assert count(database, record, placed) == 5
    assert count(database, record, placed) == 3, "sent again, it only finds its receipt"


def test_a_step_updates_only_the_columns_that_change(database):
    case = samples.propose(database)
    with capture_statements(database.engine) as sent:
        samples.send_back(database, case)
    (update,) = (statement for statement in sent if statement.startswith("UPDATE nominations"))
    assert "stage=" in update
    assert "unit_id=" not in update


def test_a_step_of_a_round_takes_one_statement_for_all_its_notices(database):
    record = database.cases.record_round
    opened = samples.build_open_round_step()
    record(opened)
    first = samples.apply_with_key(opened.state, SubmitSelfScore(build_officer("u0"), "u0", Decimal(90)), "first")
    second = samples.apply_with_key(first.state, SubmitSelfScore(build_officer("u1"), "u1", Decimal(90)), "second")
    alone = count(database, record, first)
    assert alone == 9
    assert count(database, record, second, (), build_notices_to("u0", "u1", "u2")) == alone + 1
    assert count_notices(database, "u2") == 1


@pytest.mark.parametrize("names", [1, 6])
def test_convening_reserves_all_its_nominations_at_once(database, names):
    stage = NominationStage.AWAITING_COUNCIL
    items = tuple(samples.store_nomination(database, stage, f"u{number}") for number in range(names))
    assert count(database, database.cases.record_sitting, samples.build_convene_step(items)) == 13


def test_an_act_and_its_notices_are_written_together_or_not_at_all(database):
    step = samples.build_proposal_step()
    (notice,) = build_notices_to("u0")
    without_zone = replace(notice, at=NOW.replace(tzinfo=None))
    with pytest.raises(Unrecordable):
        database.cases.record_nomination(step, [without_zone])
    assert database.cases.nomination(step.state.id) is None
    broken = samples.redate_step(step, NOW.replace(tzinfo=None))
    with pytest.raises(ValueError, match="has no zone"):
        database.cases.record_nomination(broken, [notice])
    assert count_notices(database, "u0") == 0
    for _ in range(2):
        database.cases.record_nomination(step, [notice])
    assert count_notices(database, "u0") == 1
