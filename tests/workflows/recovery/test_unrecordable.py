"""What the database cannot store is refused once, and the case continues with the next act."""

from datetime import datetime
from decimal import Decimal

import pytest

from suyton.domain.errors import CaseFull, Unrecordable
from suyton.domain.round.requests import ExtendScoring, SubmitSelfScore
from suyton.domain.sitting.requests import RecordDiffering
from tests.environments.offices import run_office
from tests.support.case_driver import FIRST_UNIT

pytestmark = pytest.mark.slow

BEYOND_TIME = datetime.fromisoformat("9999-12-31T23:59:59-12:00")


async def test_a_text_and_a_time_that_cannot_be_stored_do_not_stop_the_case(dev_server, database):
    async with run_office(dev_server, database) as office:
        await office.open_round()
        score = SubmitSelfScore(office.officer(FIRST_UNIT), FIRST_UNIT, Decimal(97), "NUL \0")
        if database.engine.dialect.name == "postgresql":  # SQLite keeps it
            with pytest.raises(Unrecordable):
                await office.send_update(office.round_chain, score)
        extension = ExtendScoring(office.leader, BEYOND_TIME, "Chờ hai đơn vị")
        with pytest.raises(Unrecordable):
            await office.send_update(office.round_chain, extension)
        plain = SubmitSelfScore(office.officer(FIRST_UNIT), FIRST_UNIT, Decimal(98), "Đủ")
        await office.send_update(office.round_chain, plain)
        scores = {line.unit_id: line.self_score for line in office.round.scores}
        assert scores[FIRST_UNIT] == Decimal(98)


async def test_nobody_can_write_so_much_that_a_case_stands_still(dev_server, sqlite_database):
    async with run_office(dev_server, sqlite_database, history_limit_events=60) as office:
        sitting_id, _ = await office.create_sitting_with_nominations()
        await office.record_presence(sitting_id, office.members[:12])
        writer, other = office.members[:2]
        chain = f"sitting:{sitting_id}"

        async def write_without_end() -> None:
            while True:
                await office.send_update(chain, RecordDiffering(writer, "ệ" * 20_000))

        with pytest.raises(CaseFull):
            await write_without_end()
        await office.send_update(chain, RecordDiffering(other, "Tôi không đồng ý."))
        assert len(sqlite_database.case_queries.get_sitting(sitting_id).differing) == 17
