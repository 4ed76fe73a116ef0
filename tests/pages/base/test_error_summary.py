"""Every line of an error summary names its field as the form does, and leads to it.

The tests start from the cases of tests/seed-data.md. The acts of ``recording_visitor`` are only recorded, not executed.
"""

import re
from html import unescape

import pytest

from suyton.wording import Wording
from tests.pages.page_checks import PAGES
from tests.pages.page_reading import drop_file_fields, read_page
from tests.pages.signing_in import open_as, sign_in

pytestmark = pytest.mark.slow

NAMELESS_FAULTS = ("missing", "paper_missing", "file_missing", "choice_unknown", "unanswered")
"""The errors that mean nothing without the name of their field."""


def read_summary(html):
    """Return the summary's own sentence, and its lines by the id that each leads to."""
    sentence, _, lines = html.partition('class="note bad refused"')[2].partition("</div>")[0].partition("</p>")
    return unescape(sentence), {id_: unescape(text) for id_, text in re.findall(r'href="#([^"]+)">([^<]*)', lines)}


async def test_an_empty_nomination_of_a_person_names_each_missing_field(recording_visitor):
    url = "/proposals?unit_id=so-y-te&award_id=provincial_certificate_of_merit&kind=sudden&subject_kind=individual"
    form = (await open_as(recording_visitor, "so-y-te", url)).form("propose")
    # review=first asks for the review page, and sends no act
    answer = await recording_visitor.post(form.action, data=drop_file_fields(form.untouched | {"review": "first"}))
    _, lines = read_summary(answer.text)
    assert lines["propose-occupation"].startswith("Nhóm chức vụ: ")  # "Type of position"
    assert lines["propose-achievement"].startswith("Tên thành tích: ")  # "Name of the achievement"


@pytest.mark.exhaustive
@pytest.mark.parametrize("login", [login for login in PAGES if login != "-"])
async def test_no_form_that_is_sent_empty_gets_an_error_without_a_label(recording_visitor, login):
    nameless = [Wording.load().format_message("vi", f"fault.{fault}") for fault in NAMELESS_FAULTS]
    await sign_in(recording_visitor, login)
    unnamed = []
    for url in PAGES[login]:
        html = (await recording_visitor.get(url, follow_redirects=True)).text
        never_empty = set(re.findall(r'(?:type="hidden"|<select id="\w+")\s+name="([^"]+)"', html))
        for form in (form for form in read_page(html).forms if form.method == "post" and "act" in form.fields):
            empty = {name: values for name, values in form.untouched.items() if name in never_empty}
            answer = await recording_visitor.post(form.action, data=empty)
            if answer.status_code == 422:
                sentence, lines = read_summary(answer.text)
                unnamed += [(url, form.value("act"), message) for message in nameless if message in sentence]
                unnamed += [(url, field_id, "no such field") for field_id in lines.keys() - read_page(answer.text).ids]
    assert unnamed == []
