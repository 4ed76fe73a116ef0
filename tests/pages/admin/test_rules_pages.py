"""Every pack and every award of it can be read, by everyone who is signed in and by nobody else.

The tests start from the cases of tests/seed-data.md.
"""

import pytest

from tests.environments.province import load_rule_packs
from tests.pages.page_checks import check_page_is_whole
from tests.pages.page_reading import open_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

EDITIONS = load_rule_packs().list_editions()
OVERVIEW_URLS = ["/rules", "/rules/diff"]
UNVERSIONED_URL = "/rules/2024-01/awards/provincial_emulation_flag"  # as cases of the pack's first version name it
PACK_AND_AWARD_URLS = [
    UNVERSIONED_URL,
    *(f"/rules/{edition.id}" for edition in EDITIONS),
    *(f"/rules/{edition.id}/awards/{award_id}" for edition in EDITIONS for award_id in edition.award_ids),
]


@pytest.mark.parametrize("language", ["vi", "en"])
async def test_every_award_of_every_pack_has_a_whole_page(visitor, language):
    visitor.cookies.set("language", language)
    await sign_in(visitor, "ban-dan-toc")
    for url in (*OVERVIEW_URLS, *PACK_AND_AWARD_URLS):
        check_page_is_whole((await open_page(visitor, url)), url)


async def test_every_award_of_every_pack_answers_as_json(visitor):
    await sign_in(visitor, "ban-dan-toc")
    listed = (await visitor.get("/api/v1/rules")).json()["items"]
    assert [pack["id"] for pack in listed] == [edition.id for edition in EDITIONS]
    for url in PACK_AND_AWARD_URLS:
        answer = await visitor.get(f"/api/v1{url}")
        assert answer.status_code == 200, url
        assert all(provision["source"] for provision in answer.json()["provisions"]), url


async def test_a_provision_shows_its_source_and_is_marked_as_unchecked(visitor):
    await sign_in(visitor, "ban-dan-toc")
    url = f"/rules/{EDITIONS[1].id}/awards/provincial_emulation_flag"
    page = (await visitor.get(url)).text
    assert "chưa đối chiếu văn bản" in page  # "not checked against the text"
    assert "Luật 06/2022/QH15" in page
    award = (await visitor.get(f"/api/v1{url}")).json()
    collective = next(prize for prize in award["prizes"] if prize["subject"] == "collective")
    assert collective["amount_vnd"] > 0
    assert {provision["confirmed"] for provision in award["provisions"]} == {True, False}


async def test_the_rules_are_for_those_who_are_signed_in(visitor):
    for url in (*OVERVIEW_URLS, UNVERSIONED_URL):
        assert (await visitor.get(url)).status_code == 303, url
    assert (await visitor.get("/api/v1/rules")).status_code == 401


@pytest.mark.parametrize("path", ["/rules/1999-01", f"/rules/{EDITIONS[0].id}/awards/none"])
async def test_a_pack_or_award_that_is_not_there_is_reported_as_missing(visitor, path):
    await sign_in(visitor, "ban-dan-toc")
    assert (await visitor.get(path)).status_code == 404
    answer = await visitor.get(f"/api/v1{path}")
    assert (answer.status_code, answer.json()["code"]) == (404, "unknown")


async def test_two_packs_are_compared_provision_by_provision(visitor):
    await sign_in(visitor, "ban-dan-toc")
    same = {"a": EDITIONS[1].id, "b": EDITIONS[1].id}
    assert (await visitor.get("/api/v1/rules/diff", params=same)).json()["items"] == []
    other = {"a": EDITIONS[0].id, "b": EDITIONS[1].id}
    changes = (await visitor.get("/api/v1/rules/diff", params=other)).json()["items"]
    assert any(change["before"] is None for change in changes), "a provision that only the later pack has"
    assert all(change["before"] != change["after"] for change in changes)


async def test_whoever_administers_the_province_is_offered_its_own_rules_and_nobody_else(visitor):
    for login, status in (("quan-tri", 200), ("so-noi-vu", 404), ("chu-tich", 404)):
        await sign_in(visitor, login)
        for url in ("/rules/own", "/rules/own/council_ballot.quorum"):
            assert (await visitor.get(url)).status_code == status, (login, url)
        listed = (await visitor.get("/rules")).text
        assert "Quy định riêng của tỉnh" in listed  # "Provincial rules"
        assert ("/rules/own" in listed) == (status == 200)


async def test_the_error_summary_links_to_the_field_of_a_refused_choice(visitor):
    await sign_in(visitor, "quan-tri")
    form = (await open_page(visitor, "/rules/own/policy.equal_scores")).form("set_rule")
    submitted_values = {"value": "by_lot", "source": "Quyết định 12/2026/QĐ-UBND Điều 5", "is_checked": "yes"}

    response = await visitor.post(form.action, data=form.untouched | submitted_values)

    assert response.status_code == 422
    # "The value of 'When totals are equal' is not right."
    assert '<a href="#set_rule-value">Nội dung của “Khi bằng tổng điểm” chưa đúng.' in response.text
