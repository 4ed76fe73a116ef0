"""With a payload key, Temporal's copy of a case reveals none of its content."""

import pytest

from suyton.domain.errors import AlreadyProposed
from suyton.domain.nomination.requests import Propose
from tests.environments.offices import run_office
from tests.support.case_driver import FIRST_UNIT
from tests.support.office import Office
from tests.workflows.workers.converters import ENCRYPTING, build_environment_with_converter

pytestmark = pytest.mark.slow

REASON = "Đang thanh tra"


async def stored_history(office: Office, nomination: str) -> bytes:
    """Return all that Temporal stores of a case that was held and wrongly proposed again."""
    request = Propose(office.officer(FIRST_UNIT), "Vẫn là đơn vị ấy", dossier=())
    with pytest.raises(AlreadyProposed):
        await office.act_on_nomination(nomination, request)
    handle = office.client.get_workflow_handle(f"nomination:{nomination}")
    events = (await handle.fetch_history()).events
    return b"".join(event.SerializeToString() for event in events)


@pytest.mark.parametrize("is_sealed", [True, False])
async def test_a_history_shows_its_content_only_where_there_is_no_key(dev_server, database, is_sealed):
    environment = build_environment_with_converter(dev_server, ENCRYPTING) if is_sealed else dev_server
    async with run_office(environment, database) as office:
        nomination = await office.create_nomination_at("in_appraisal")
        case = await office.open_hold(nomination)
        stored = await stored_history(office, nomination)
    readable = [secret for secret in (REASON, case.pack_sha256) if secret.encode() in stored]
    assert readable == ([] if is_sealed else [REASON, case.pack_sha256])
