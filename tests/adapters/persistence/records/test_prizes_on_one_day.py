"""Somebody who is given several titles of one year on one day is paid for the highest alone."""

from dataclasses import replace
from datetime import timedelta

import pytest

from suyton.adapters.persistence.database import Database
from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.errors import DocumentNotPrepared
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Step
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import CHAIRMAN, LONG_AGO, NOW
from tests.adapters.persistence.signing_walk import to_be_numbered, to_be_signed


def draft_title_with_prize(database: Database, name: str, prize: int, year: int = 2023) -> Step[Decision]:
    """The draft that gives one unit a title with so much money."""
    case = samples.store_nomination(database, NominationStage.AWAITING_DECISION, id=name, year=year)
    draft = samples.build_draft_step((case,), name)
    (recipient,) = draft.state.recipients
    names = (replace(recipient, prize_vnd=prize),)
    return samples.alter_step(draft, is_title=True, recipients=names)


@pytest.mark.parametrize(("year", "later", "left"), [(2023, 0, 0), (2022, 0, 5), (2023, 1, 5)], ids=str)
def test_the_second_title_brings_only_what_it_brings_more(database, year, later, left):
    """The flag brings 8; the other title 5, alike, for another year, or on another day."""
    database.accounts.record_signing_assignment(samples.ASSIGNMENT, CHAIRMAN, "give", LONG_AGO)
    other = database.cases.record_decision(draft_title_with_prize(database, "other", prize=5, year=year)).decision
    database.cases.record_decision(to_be_signed(database, draft_title_with_prize(database, "flag", prize=8)))
    recipients = database.cases.recipients_on(other, NOW + timedelta(days=later))
    assert [recipient.prize_vnd for recipient in recipients] == [left]


def test_a_paper_that_pays_twice_is_not_signed(database):
    database.accounts.record_signing_assignment(samples.ASSIGNMENT, CHAIRMAN, "give", LONG_AGO)
    signing = to_be_signed(database, draft_title_with_prize(database, "other", prize=5))
    database.cases.record_decision(to_be_signed(database, draft_title_with_prize(database, "flag", prize=8)))
    with pytest.raises(DocumentNotPrepared):
        database.cases.record_decision(signing)


def issue(database, draft):
    decision = database.cases.record_decision(to_be_numbered(database, draft)).decision
    for step in (samples.record_numbered_paper, samples.build_issue_step):
        decision = database.cases.record_decision(step(decision)).decision
    return decision


def test_a_cancelled_title_takes_nothing_off_another(database):
    database.accounts.record_signing_assignment(samples.ASSIGNMENT, CHAIRMAN, "give", LONG_AGO)
    flag = issue(database, draft_title_with_prize(database, "flag", prize=8))
    cancelling = samples.alter_step(
        samples.build_draft_step((database.case_queries.get_nomination("flag"),), "c-1"),
        recipients=flag.recipients,
        kind=DecisionKind.CANCEL,
        refers_to=flag.id,
        refers_to_number=flag.number,
    )
    issue(database, cancelling)
    again = database.cases.record_decision(draft_title_with_prize(database, "again", prize=8)).decision
    assert [recipient.prize_vnd for recipient in database.cases.recipients_on(again, NOW)] == [8]
