"""Whoever is absent is stood in for: in their offices, for that time, and under both names."""

from datetime import UTC, datetime, timedelta

from suyton.domain.calendar import HANOI
from tests.api.callers import Json, Program, code, program

TODAY = datetime.now(UTC).astimezone(HANOI).date()
AWAY = {
    "substitute": "so-y-te",
    "begins_on": TODAY.isoformat(),
    "ends_on": (TODAY + timedelta(days=2)).isoformat(),
    "reason": "Nghỉ phép",
}
MOVEMENT = {
    "name": "Chuyển đổi số",
    "plan": "Cả tỉnh",
    "begins_on": TODAY.isoformat(),
    "ends_on": (TODAY + timedelta(days=90)).isoformat(),
}


async def offices(person: Program) -> list[Json]:
    return (await person.read("/me"))["appointments"]


async def test_a_substitute_acts_under_both_names_until_the_other_is_back(
    without_engine, office, auditor, keeper
):
    other = await program(without_engine, "so-y-te")
    assert code(await other.act("/movements", MOVEMENT)) == (403, "not_authorised")
    await office.do("/people/so-noi-vu/absences", AWAY)

    launched = await other.do("/movements", MOVEMENT, 201)
    (entry,) = await auditor.read_list("/history", chain=launched["chain"])
    assert entry["entry"]["account_id"] == "so-y-te"
    assert entry["entry"]["facts"]["in_place_of"] == "so-noi-vu"

    await office.do("/people/so-noi-vu/absences/end", {})
    again = MOVEMENT | {"name": "Cải cách hành chính"}
    assert code(await other.act("/movements", again)) == (403, "not_authorised")


async def test_nobody_gains_what_the_absent_person_lacks_or_must_do_alone(without_engine, keeper):
    for alone in ("chu-tich", "pho-chu-tich", "uy-vien-06", "kiem-toan"):
        refused = await keeper.act(f"/people/{alone}/absences", AWAY)
        assert code(refused) == (409, "nothing_to_pass_on"), alone
    await keeper.do("/people/van-thu/absences", AWAY)
    other = await program(without_engine, "so-y-te")
    lent = {"role": "records_clerk", "scope_id": "bac-kan", "in_place_of": "van-thu"}
    assert any(lent.items() <= one.items() for one in await offices(other))

    handed_on = AWAY | {"substitute": "ban-dan-toc"}
    await other.do("/people/so-y-te/absences", handed_on)
    third = await offices(await program(without_engine, "ban-dan-toc"))
    assert "records_clerk" not in {one["role"] for one in third}, "what is lent is not lent on"

    leaves = {"office": "records_clerk/bac-kan", "reason": "Chuyển công tác"}
    await keeper.do("/people/van-thu/relief", leaves)
    assert "records_clerk" not in {one["role"] for one in await offices(other)}


async def test_only_oneself_and_the_administrator_enter_an_absence(without_engine, keeper):
    stranger = await program(without_engine, "ban-dan-toc")
    refused = await stranger.act("/people/van-thu/absences", AWAY | {"substitute": "ban-dan-toc"})
    assert code(refused) == (404, "unknown"), "nobody learns who signs in by which name"
    for unfit in ("van-thu", "nobody"):
        refused = await keeper.act("/people/van-thu/absences", AWAY | {"substitute": unfit})
        assert code(refused) == (422, "substitute_unfit")
