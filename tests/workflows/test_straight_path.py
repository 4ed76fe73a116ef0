"""The way of the 2023 conference, on the real dev server and a real database."""

import pytest

from suyton.domain.ballot.ballot import Choice
from tests.environments.offices import run_office
from tests.factories.blanks import FLAG
from tests.support.case_driver import UNITS

pytestmark = pytest.mark.slow


async def test_a_flag_and_a_certificate_go_from_proposal_to_signature(dev_server, database):
    async with run_office(dev_server, database) as office:
        await office.open_round()
        flag = await office.propose("ban-dan-toc", FLAG)
        merit = [await office.propose(unit) for unit in UNITS[1:]]
        await office.score_units()
        await office.put_to_vote(flag)
        names = [flag, *merit[:2]]
        await office.cast_votes(office.officers, names)
        await office.wait_for_stage((flag, merit[0]), "acclaimed")
        await office.wait_for_stage(merit[3], "not_acclaimed")
        await office.send_to_appraisal(*names)
        await office.pass_appraisal(*names)
        sitting = await office.convene(names)
        present = office.members[:12]
        absent = office.members[12:]
        await office.record_presence(sitting, present)
        await office.cast_votes(present[:11], names)
        await office.cast_votes(present[11:], [])
        for member in absent:
            await office.give_opinion(sitting, member, dict.fromkeys(names, Choice.YES))
        await office.wait_for_stage((flag, merit[1]), "awaiting_decision")
        flags = await office.put_in_draft(flag, award=FLAG)
        await office.sign_and_issue(flags)
        await office.wait_for_stage(flag, "awarded")
        assert database.case_queries.get_nomination(flag).decision_number.endswith("/QĐ-UBND")
        assert list(database.case_queries.find_broken_audit_links()) == []
