"""The signer sees both names of a unit that got another one after its nomination."""

from datetime import UTC, datetime

import pytest

from suyton.domain.working_days import to_local_date
from tests.api.callers import sign_in_client
from tests.api.nominations.stages import STANDING_BODY, UNIT, create_nomination_at
from tests.pages.signing_in import open_as
from tests.support.papers.paper_office import do_act

pytestmark = pytest.mark.slow


async def test_a_unit_that_is_renamed_after_the_draft_is_shown_to_the_signer_under_both_names(own_province):
    client = own_province.client
    office = await sign_in_client(client, STANDING_BODY)
    case = await create_nomination_at(client, "in_signing", subject_kind="collective", subject_name="")
    renaming = {"name": "Sở Pháp chế", "valid_from": str(to_local_date(datetime.now(UTC))), "decision_number": "7"}
    await do_act(office, f"/units/{UNIT}/names", renaming)

    page = await open_as(client, "pho-chu-tich", f"/signing?act=sign&decision_id={case['decision_id']}")
    assert "Đề nghị ghi “Sở Tư pháp”, dự thảo in “Sở Pháp chế”." in page.words

    recipients_page = await open_as(client, STANDING_BODY, f"/decisions/{case['decision_id']}/recipients")
    assert "Sở Pháp chế" in recipients_page.headings[0]
