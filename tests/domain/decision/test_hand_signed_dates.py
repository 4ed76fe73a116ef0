"""The earliest day that a sheet signed by hand may bear, and what its refusal says."""

from datetime import date, timedelta

import pytest

from suyton.domain.audit import Entry
from suyton.domain.decision.hand_signed_dates import DraftHistory, check_signing_date_order
from suyton.domain.errors import DayBeforeDraft
from suyton.domain.working_days import start_of_day

DRAFTED_ON = date(2024, 1, 4)


def shift(days):
    return DRAFTED_ON + timedelta(days)


def build_entry(tag, days, held_days=None):
    """Build an entry that was written so many days from the draft, for a vote on paper of ``held_days``."""
    facts = {} if held_days is None else {"paper_count": start_of_day(shift(held_days)).isoformat()}
    author = dict.fromkeys(("account_id", "account_name", "role", "scope_id"), "")
    at = start_of_day(shift(days))
    return Entry(chain="nomination:n1", key="", tag=tag, at=at, stage_from="", stage_to="", facts=facts, **author)


PROPOSAL = build_entry("unit:nomination:proposed", -1)
APPRAISAL = build_entry("standing:nomination:appraised", -1)
TODAYS_APPRAISAL = build_entry("standing:nomination:appraised", 0)
BLOC_VOTE = build_entry("bloc:nomination:acclaimed", -1, held_days=-20)
BLOC_RECOUNT = build_entry("bloc:nomination:recounted", 0, held_days=-19)
PAPER_VOTE = build_entry("council:nomination:recommended", 0, held_days=-6)
ONLINE_VOTE = build_entry("council:nomination:recommended", -1)


@pytest.mark.parametrize(
    ("entries", "earliest", "cause"),
    [
        ([APPRAISAL], -1, "appraisal"),
        ([BLOC_VOTE, APPRAISAL], -20, "vote"),
        ([BLOC_VOTE, APPRAISAL, PAPER_VOTE, BLOC_RECOUNT], -6, "vote"),
        ([APPRAISAL, ONLINE_VOTE], -1, "vote"),
        ([BLOC_VOTE, PROPOSAL, TODAYS_APPRAISAL], 0, "appraisal"),
        ([], 0, "draft"),
    ],
)
def test_an_unprinted_draft_is_dated_from_its_last_vote_or_else_its_appraisal(entries, earliest, cause):
    history = DraftHistory(DRAFTED_ON, is_printed=False, entries_per_case=[entries])
    check_signing_date_order(shift(earliest), history, later_decisions=())
    with pytest.raises(DayBeforeDraft) as refused:
        check_signing_date_order(shift(earliest - 1), history, later_decisions=())
    assert (refused.value.facts["earliest"], refused.value.facts["variant"]) == (shift(earliest).isoformat(), cause)


def test_a_draft_may_be_changed_to_match_an_older_sheet():
    history = DraftHistory(DRAFTED_ON, is_printed=False, changed_on=shift(1), entries_per_case=[[PAPER_VOTE]])
    check_signing_date_order(shift(-1), history, later_decisions=())


def test_a_refusal_names_the_day_of_the_last_change_if_no_earlier_day_would_do():
    history = DraftHistory(DRAFTED_ON, is_printed=False, changed_on=shift(1), entries_per_case=[[TODAYS_APPRAISAL]])
    with pytest.raises(DayBeforeDraft) as refused:
        check_signing_date_order(shift(-1), history, later_decisions=())
    assert refused.value.facts["drafted_on"] == shift(1).isoformat()
