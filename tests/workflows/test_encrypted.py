"""With a key, Temporal's own copy of a case tells nobody what was said in it."""

import pytest

from suyton.domain.errors import AlreadyProposed
from suyton.domain.nomination.requests import Propose
from tests.fixtures.offices import office_on
from tests.support.desk import FIRST
from tests.support.office import Office
from tests.workflows.test_rules_by_sum import ENCRYPTING, speaking

REASON = "Đang thanh tra"


async def history_kept(office: Office, nomination: str) -> bytes:
    """Everything that Temporal keeps of a case that was held and wrongly proposed again."""
    request = Propose(office.officer(FIRST), "Vẫn là đơn vị ấy", ())
    with pytest.raises(AlreadyProposed):
        await office.on(nomination, request)
    handle = office.client.get_workflow_handle(f"nomination:{nomination}")
    events = (await handle.fetch_history()).events
    return b"".join(event.SerializeToString() for event in events)


@pytest.mark.parametrize("is_sealed", [True, False])
async def test_a_history_shows_what_was_said_only_where_there_is_no_key(dev_server, database, is_sealed):
    environment = speaking(dev_server, ENCRYPTING) if is_sealed else dev_server
    async with office_on(environment, database) as office:
        nomination = await office.bring_one("in_appraisal")
        case = await office.hold(nomination)
        kept = await history_kept(office, nomination)
    shown = [told for told in (REASON, case.pack_sha256) if told.encode() in kept]
    assert shown == ([] if is_sealed else [REASON, case.pack_sha256])
