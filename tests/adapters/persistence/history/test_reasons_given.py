"""Reasons that a person gave lately are offered again."""

from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.state import Clock
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import LEADER, add_to_now, build_keyed_act


def test_short_reasons_are_looked_for_among_the_latest_acts_alone(database, monkeypatch):
    """The search is bounded, however many years of acts without a reason precede them."""
    for minute, reason in enumerate(("Thiếu biên bản", "Thiếu chữ ký", "Thiếu chữ ký", "x" * 61)):
        case = samples.propose(database, f"u{minute}")
        returning = build_keyed_act("return", LEADER, add_to_now(minutes=minute), reason)
        samples.move(database, case, NominationAct.RETURN, returning, Clock(add_to_now(days=5)))
    args = LEADER.account_id, [database.case_queries.list_chain_entries(case.chain)[-1].entry.tag]
    # In English: a signature is missing; the minutes are missing
    assert database.user_data.list_recent_reasons(*args) == ("Thiếu chữ ký", "Thiếu biên bản")
    assert database.user_data.list_recent_reasons(LEADER.account_id, ["another:act"]) == ()
    monkeypatch.setattr("suyton.adapters.persistence.accounts.user_data.MAX_ACTS_SEARCHED", 3)
    assert database.user_data.list_recent_reasons(*args) == ("Thiếu chữ ký",)
