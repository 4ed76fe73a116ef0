"""The way of the 2023 conference, on the real dev server and a real database."""

from suyton.domain.ballot.ballot import Choice
from tests.factories.blanks import FLAG
from tests.fixtures.offices import office_on
from tests.support.case_driver import UNITS


async def test_a_flag_and_a_certificate_go_from_proposal_to_signature(dev_server, database):
    async with office_on(dev_server, database) as office:
        await office.open_round()
        flag = await office.propose("ban-dan-toc", FLAG)
        merit = [await office.propose(unit) for unit in UNITS[1:]]
        await office.score()
        await office.put_to_vote(flag)
        names = [flag, *merit[:2]]
        await office.vote(office.officers, names)
        await office.reaches((flag, merit[0]), "acclaimed")
        await office.reaches(merit[3], "not_acclaimed")
        await office.send_up(*names)
        await office.appraise(*names)
        sitting = await office.convene(names)
        present, absent = office.members[:12], office.members[12:]
        await office.attend(sitting, present)
        await office.vote(present[:11], names)
        await office.vote(present[11:], [])
        for member in absent:
            await office.opine(sitting, member, dict.fromkeys(names, Choice.YES))
        await office.reaches((flag, merit[1]), "awaiting_decision")
        flags = await office.lay(flag, award=FLAG)
        await office.sign(flags)
        await office.reaches(flag, "awarded")
        assert database.records.get_nomination(flag).decision_number.endswith("/QĐ-UBND")
        assert list(database.records.find_broken_audit_links()) == []
