"""A picture or a name that would break a signature is refused when it is entered.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import pytest

from tests.api.callers import read_problem
from tests.support.papers.signature_pictures import BAD_PICTURES, GOOD_PICTURE

DAY = "2031-01-01"
NAMED = [
    ("so-noi-vu", "/units", {"name": "?", "decision_number": "1"}),
    ("so-noi-vu", "/units", {"name": "Sở Mới", "short_name": "?", "decision_number": "1"}),
    ("so-noi-vu", "/units/ban-dan-toc/spelling", {"name": "?"}),
    ("so-noi-vu", "/units/ban-dan-toc/names", {"name": "?", "valid_from": DAY, "decision_number": "1"}),
    ("so-noi-vu", "/units/ban-dan-toc/merger", {"successor_id": "so-y-te", "ended_on": "2032-01-01", "decision_number": "?"}),
    ("so-noi-vu", "/blocs", {"name": "?"}),
    ("quan-tri", "/people/pho-chu-tich/name", {"name": "?"}),
    ("quan-tri", "/people", {"login": "moi", "name": "?", "office": "vice_chairman/bac-kan", "begins_on": DAY}),
]  # fmt: skip


async def test_an_unprintable_name_is_refused_in_every_kind_of_input(standing_body, admin):
    for number, (login, path, body) in enumerate(NAMED):
        caller = standing_body if login == "so-noi-vu" else admin
        for typed, refusal in (
            ("Ban 😀", "sign_unprintable"),
            ("Ban\r\nMới", "name_has_line_break"),
            (f"Ban Đắk Lắk – Ŏ {number}", None),
        ):
            sent = {field: typed if value == "?" else value for field, value in body.items()}
            answer = await caller.post_act(path, sent)
            if refusal:
                assert read_problem(answer) == (422, refusal), (path, typed)
            else:
                assert answer.is_success, answer.text


@pytest.mark.parametrize("holder", ["pho-chu-tich", "seal:bac-kan"])
async def test_a_picture_that_cannot_be_rendered_is_refused(admin, holder):
    async def use(content):
        uploaded = await admin.upload("ky.png", "signature_picture", content)
        body = {"holder": holder, "picture": uploaded.json()}
        return await admin.post_act("/provinces/bac-kan/pictures", body)

    for content, refusal in BAD_PICTURES:
        assert read_problem(await use(content)) == (422, refusal)
    assert (await use(GOOD_PICTURE)).status_code == 200
