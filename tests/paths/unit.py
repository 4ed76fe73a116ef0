"""What units and their leadership do to running cases: renamed, merged, another year's leader."""

from datetime import timedelta

import pytest

from suyton.adapters.persistence.accounts.accounts import Account
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.calendar import HANOI
from suyton.domain.errors import NotAuthorised
from suyton.domain.nomination.requests import ReturnForSupplement, Withdraw
from suyton.domain.round.requests import ExtendScoring, ReportRound
from suyton.domain.units.organisation import BlocYear, Province, Unit, UnitEnding, UnitName
from tests.factories.blanks import MERIT
from tests.support.case_driver import FIRST, SECOND
from tests.support.office import Office
from tests.support.people import LONG_AGO


async def renamed_before_the_signature(office: Office) -> None:
    """The decision prints the new name; the nomination keeps the one it was proposed under."""
    settle(office)
    nomination = await office.bring_one("awaiting_decision")
    decision = await office.lay(nomination)
    now = await office.now()
    name = UnitName("Sở Dân tộc và Tôn giáo", now.astimezone(HANOI).date(), "12/NQ-HĐND")
    office.database.units.rename_unit(FIRST, name, office.standing, "renamed", now)
    await office.sign(decision)
    await office.reaches(nomination, "awarded")
    (recipient,) = office.decision(decision).recipients
    assert recipient.unit_name == "Sở Dân tộc và Tôn giáo"
    assert recipient.name_at_achievement == "Ban Dân tộc"
    assert office.case(nomination).unit_name == FIRST


async def merged_and_carried_on(office: Office) -> None:
    """An officer of the successor withdraws what the merged unit had proposed."""
    settle(office)
    await office.open_round()
    nomination = await office.propose(FIRST)
    request = Withdraw(officer_of(office, SECOND), "Đơn vị đã sáp nhập")
    with pytest.raises(NotAuthorised):
        await office.act(f"nomination:{nomination}", request)
    now = await office.now()
    yesterday = now.astimezone(HANOI).date() - timedelta(days=1)
    ending = UnitEnding(yesterday, "7/NQ-HĐND", SECOND)
    office.database.units.merge_or_dissolve(FIRST, ending, office.standing, "merged", now)
    await office.on(nomination, Withdraw(officer_of(office, SECOND), "Đơn vị đã sáp nhập"))
    assert office.stage(nomination) == "withdrawn"
    entered = office.database.records.list_chain_entries(f"nomination:{nomination}")[-1].entry
    assert (entered.account_id, entered.on_behalf_of) == (SECOND, FIRST)


async def led_by_the_year(office: Office) -> None:
    """The year's leader finishes the round; the leader of the next year may not touch it."""
    settle(office)
    leader, next_leader = (officer_of(office, unit) for unit in (office.units[3], office.units[4]))
    office.year_leader = leader
    await office.open_round()
    nomination = await office.propose(FIRST, MERIT)
    extension = ExtendScoring(next_leader, await office.soon(days=30), "Chậm")
    with pytest.raises(NotAuthorised):
        await office.act(office.round_chain, extension)
    await office.on(nomination, ReturnForSupplement(leader, "Thiếu số liệu"))
    await office.score()
    await office.act(office.round_chain, ReportRound(leader, remark="Không có đề nghị nào"))
    await office.reaches(nomination, "not_acclaimed")


def settle(office: Office) -> None:
    """The province with its units under other names than their ids, and the bloc's two years."""
    organisation = office.database.organisation
    organisation.save_province(Province("bac-kan", "Bắc Kạn", "so-noi-vu", "Sở Nội vụ", ""))
    names = {FIRST: "Ban Dân tộc", SECOND: "Sở Văn hóa"}
    for unit_id in office.units:
        organisation.save_unit(Unit(unit_id, names.get(unit_id, f"Đơn vị {unit_id}")))
    leader, deputy = office.units[3], office.units[4]
    organisation.save_bloc_year(BlocYear(office.bloc, 2023, leader, FIRST, office.units))
    organisation.save_bloc_year(BlocYear(office.bloc, 2024, deputy, FIRST, office.units))


def officer_of(office: Office, unit_id: str) -> Actor:
    """The unit's officer with all that follows from it, as the API finds them."""
    accounts = office.database.accounts
    accounts.save_account(Account(unit_id, unit_id, unit_id), None)
    accounts.add_appointment(unit_id, Appointment(Role.UNIT_OFFICER, unit_id, LONG_AGO))
    return accounts.get_actor(unit_id)
