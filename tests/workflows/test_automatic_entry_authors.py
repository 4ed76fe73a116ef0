"""A nomination's automatic entries are read back with whoever decided in the other case."""

import pytest

from suyton.domain.audit import Cause
from tests.environments.offices import run_office
from tests.paths.tie import tie_broken_in_the_bloc
from tests.support.case_driver import FIRST_UNIT, SECOND_UNIT
from tests.support.office import Office

pytestmark = pytest.mark.slow


def map_causes(office: Office, nomination: str) -> dict[str, Cause | None]:
    """Return the cause of each act on the nomination, by its tag."""
    entries = office.database.case_queries.list_chain_entries(f"nomination:{nomination}")
    return {link.entry.tag: link.caused_by for link in entries}


async def test_counts_and_signature_are_reported_with_their_people(dev_server, database):
    async with run_office(dev_server, database) as office:
        nomination = await office.create_nomination_at("awaiting_decision")
        decision = await office.grant_award(nomination)
        causes_by_tag = map_causes(office, nomination)

    def told(tag: str) -> tuple[str, int | None, int | None]:
        cause = causes_by_tag[tag]
        assert cause is not None
        return cause.name, cause.yes, cause.of

    assert told("bloc:nomination:acclaimed") == (office.leader.name, 5, 5)
    assert told("bloc:nomination:reported") == (office.leader.name, None, None)
    assert told("council:nomination:listed") == (office.secretary.name, None, None)
    assert told("council:nomination:recommended") == (office.members[0].name, 15, 15)
    assert told("decision:nomination:listed") == (office.standing.name, None, None)
    signed = causes_by_tag["decision:nomination:awarded"]
    assert signed is not None
    assert (signed.name, signed.capacity) == (office.signer.name, "for_the_chairman")
    assert signed.number == office.get_decision(decision).number


async def test_whoever_broke_a_tie_is_named(dev_server, database):
    async with run_office(dev_server, database) as office:
        await tie_broken_in_the_bloc(office)
        for unit, tag in ((SECOND_UNIT, "acclaimed"), (FIRST_UNIT, "not_acclaimed")):
            cause = map_causes(office, office.get_nomination_id(unit))[f"bloc:nomination:{tag}"]
            assert cause is not None
            assert (cause.tag, cause.name) == ("bloc:ballot:tie_broken", office.leader.name)
            assert (cause.yes, cause.of) == (5, 5)
