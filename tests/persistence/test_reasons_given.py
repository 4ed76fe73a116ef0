"""Reasons that a person gave lately are offered again."""

from suyton.domain.nomination import nomination
from suyton.domain.nomination.nomination import Clock, NominationAct
from tests.persistence import samples
from tests.persistence.samples import LEADER, act, later


def test_short_reasons_are_looked_for_among_the_latest_acts_alone(database, monkeypatch):
    """However many years of acts without one lie before them."""
    for minute, reason in enumerate(("Thiếu biên bản", "Thiếu chữ ký", "Thiếu chữ ký", "x" * 61)):
        case = samples.proposed(f"u{minute}")
        database.register.record_nomination(case)
        returning = act("return", LEADER, later(minutes=minute), reason)
        back = nomination.step(
            case.state, NominationAct.RETURN, returning, clock=Clock(later(days=5))
        )
        database.register.record_nomination(back)
    asked = LEADER.account_id, [back.entry.tag]
    assert database.personal.reasons_given(*asked) == ("Thiếu chữ ký", "Thiếu biên bản")
    assert database.personal.reasons_given(LEADER.account_id, ["another:act"]) == ()
    monkeypatch.setattr("suyton.persistence.personal.LOOKED_THROUGH", 3)
    assert database.personal.reasons_given(*asked) == ("Thiếu chữ ký",)
