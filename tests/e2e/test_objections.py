"""A name that goes up is published first; what others have against it, the unit does not read."""

from dataclasses import replace

from suyton.domain.nomination.incidents import Publication
from suyton.domain.nomination.requests import InviteObjections, RecordObjection
from tests.e2e.page_reading import read_page
from tests.e2e.signing_in import sign_in

CASE = "2023.vhxh.so-van-hoa.provincial_certificate_of_merit"
OBJECTION = "Bà Hoa: số liệu chưa đúng"


async def test_a_name_stands_on_the_public_page_while_it_may_be_objected_to(populated, visitor):
    case, office = populated.database.records.nomination(CASE), populated.actor("so-noi-vu")
    assert case.unit_name not in read_page((await visitor.get("/published")).text).text
    asked = replace(case, publication=Publication(30))
    published = populated.done(asked, InviteObjections(office))
    text = read_page((await visitor.get("/published")).text).text
    proposed, decided = text.split("Đã có quyết định")
    assert case.unit_name in proposed
    assert case.unit_name not in decided

    populated.done(published, RecordObjection(office, OBJECTION))
    for login, reads in (("so-noi-vu", True), ("so-van-hoa", False)):
        await sign_in(visitor, login)
        page = read_page((await visitor.get(f"/nominations/{CASE}")).text)
        assert (OBJECTION in page.text) is reads
