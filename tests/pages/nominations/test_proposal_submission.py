"""What is typed of a proposal outside a bloc reaches its command: dates, initiatives, subject.

The tests start from the cases of tests/seed-data.md, where the round `2024.vhxh` is being scored. The acts of
``recording_visitor`` are only recorded, not executed.
"""

import re
from datetime import date

import pytest

from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.nominee_details import Honorific, Particulars
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import SubjectKind
from tests.adapters.persistence.samples import store_nomination
from tests.pages.nominations.proposal_forms import UNIT, open_proposal_form, submit_proposal_form
from tests.pages.page_reading import open_page, read_page, submit_form
from tests.pages.signing_in import open_as, sign_in
from tests.support.papers.plain_papers import build_plain_pdf

pytestmark = pytest.mark.slow


async def test_a_movement_is_proposed_with_its_first_and_last_day(recording_visitor, recorded):
    form = await open_proposal_form(recording_visitor, "provincial_emulation_flag", "movement")
    assert "Tên phong trào thi đua" in form.text  # "Name of the movement", so that nobody types a deed there
    typed = {"achieved_from": "2021-03-01", "achieved_to": "2024-05-30", "summary": "Dẫn đầu"}
    answer = await submit_proposal_form(recording_visitor, form, typed)
    assert answer.status_code == 303, answer.text
    candidature: Candidature = recorded.last[2]
    assert candidature.achievement_period == (date(2021, 3, 1), date(2024, 5, 30))


async def test_initiatives_are_asked_for_where_a_condition_looks_at_them(recording_visitor, recorded):
    form = await open_proposal_form(recording_visitor, "provincial_emulation_fighter", "merit")
    assert "Sáng kiến đưa ra xét" in form.text  # "Initiatives to count"
    person = {"subject_name": "Hoàng Thị B", "initiatives": ["sk-1", "sk-2"]}
    person |= {"occupation": "worker", "summary": "Giỏi"}
    answer = await submit_proposal_form(recording_visitor, form, person)
    assert answer.status_code == 303, answer.text
    assert recorded.last[2].initiatives == ("sk-1", "sk-2")
    medal = await open_proposal_form(recording_visitor, "commemorative_medal", "long_service")
    assert "Sáng kiến đưa ra xét" not in medal.text


async def test_a_person_is_named_and_never_typed_as_a_code(recording_visitor, recorded):
    """One name in a unit is one record; the unit's own name means the unit."""
    form = await open_proposal_form(recording_visitor, "provincial_certificate_of_merit", "sudden")
    named: list[Candidature] = []
    for name in ("Hoàng Thị Lan", " hoàng  thị lan ", "Hoàng Thị Lân", "Ban Dân tộc"):
        typed = {"subject_name": name, "achievement": "Chống lũ tháng 9", "summary": "Cứu người"}
        typed["subject_kind"] = "collective"
        answer = await submit_proposal_form(recording_visitor, form, typed)
        assert answer.status_code == 303, answer.text
        named.append(recorded.last[2])
    first, again, other, unit = named
    assert first.subject_id == again.subject_id != other.subject_id
    assert (first.subject_name, first.achievement_id) == ("Hoàng Thị Lan", "chong-lu-thang-9")
    assert (unit.subject_id, unit.subject_name) == ("", "")


async def test_everything_missing_is_reported_at_once_and_the_proposal_is_reviewed_before_sending(
    recording_visitor, recorded
):
    form = await open_proposal_form(recording_visitor, "provincial_certificate_of_merit", "sudden")
    # review=first asks for the review page, and sends no act
    person = {"subject_kind": "individual", "ground_id": "person_sudden", "review": "first"}
    refused = read_page((await submit_proposal_form(recording_visitor, form, {**person, "subject_name": ""})).text)
    lacking = {"subject_name", "occupation", "achievement", "summary"}
    assert {f"#propose-{field}" for field in lacking} <= set(refused.links)

    person |= {"subject_name": "Hoàng Thị Lan", "occupation": "worker"}
    person |= {"achievement": "Chống lũ", "summary": "Cứu người"}
    person |= {"honorific": "ms", "post": "Y tá", "address": "Trạm xá", "is_posthumous": "yes"}
    refused = read_page((await submit_proposal_form(recording_visitor, form, person)).text)
    papers = [link for link in refused.links if link.startswith("#propose-paper:")]
    assert papers
    assert not recorded.last

    files = {link.removeprefix("#propose-"): ("a.pdf", build_plain_pdf(), "application/pdf") for link in papers}
    signed = {**person, "summary": "Cứu người 🎉"}
    refused = read_page((await submit_proposal_form(recording_visitor, form, signed, files)).text)
    assert "#propose-summary" in refused.links
    assert "“🎉”" in refused.text
    review_page = read_page((await submit_proposal_form(recording_visitor, form, person, files)).text)
    assert review_page.headings == ["Xem lại trước khi gửi"]  # "Check before you send"
    for typed in ("Bà Hoàng Thị Lan, Y tá, Trạm xá", "Chống lũ", "Cứu người"):
        assert typed in review_page.text
    assert not recorded.last
    assert (await recording_visitor.post(form.action, data=review_page.form("propose").fields)).status_code == 303
    assert len(recorded.last[4]) == len(papers)
    assert recorded.last[2].particulars == Particulars(Honorific.MS, "Y tá", "Trạm xá", is_posthumous=True)


@pytest.mark.parametrize("typed", ["30/13/2024", "2024-02-31"])
async def test_an_invalid_date_is_reported_on_the_form(recording_visitor, recorded, typed):
    form = await open_proposal_form(recording_visitor, "provincial_emulation_flag", "movement")
    answer = await submit_proposal_form(recording_visitor, form, {"achieved_to": typed, "summary": "Dẫn đầu"})
    assert answer.status_code == 422
    assert typed in answer.text
    assert not recorded.last


async def test_a_unit_proposes_itself_from_its_home_page_in_three_clicks(recording_visitor, recorded):
    home = await open_as(recording_visitor, "so-y-te", "/tasks")
    first = next(link for link in home.links if link.endswith("/proposal"))
    form = read_page((await recording_visitor.get(first, follow_redirects=True)).text).form("propose")

    papers = [name for name in form.fields if name.startswith("paper:")]
    files = dict.fromkeys(papers, ("a.pdf", build_plain_pdf(), "application/pdf"))
    # review=first asks for the review page, and sends no act
    second = {"summary": "Dẫn đầu phong trào", "review": "first"}
    review_page = read_page((await submit_form(recording_visitor, form, second, files)).text)

    answer = await recording_visitor.post(form.action, data=review_page.form("propose").fields)
    assert answer.headers["location"].startswith("/nominations/2024.vhxh.so-y-te.")


async def test_an_abandoned_proposal_is_restored_from_the_home_page(recording_visitor, recorded):
    form = await open_proposal_form(recording_visitor, "provincial_certificate_of_merit", "sudden")
    person = {"subject_kind": "individual", "subject_name": "Hoàng Thị Lan", "review": "keep"}
    place = (await submit_proposal_form(recording_visitor, form, {**person, "summary": "Cứu người"})).headers[
        "location"
    ]
    assert f"{place}#propose" in (await open_page(recording_visitor, "/tasks")).links
    again = (await open_page(recording_visitor, place)).form("propose")
    assert again.value("subject_name") == "Hoàng Thị Lan"
    assert "Cứu người" in again.text
    assert "Chưa điền" not in again.text  # "Not filled in"


async def test_a_persons_yearly_merit_skips_the_blocs_ballot(recording_visitor, recorded):
    """The form in the bloc is for the unit, and leads to the one for its people."""
    await sign_in(recording_visitor, "so-y-te")
    params = {"unit_id": "so-y-te", "award_id": "provincial_certificate_of_merit"}
    in_bloc = await recording_visitor.get("/rounds/2024.vhxh/proposal", params=params)
    (link,) = [link for link in read_page(in_bloc.text).links if "kind=merit" in link]
    form = (await open_page(recording_visitor, link)).form("propose")
    person = {"subject_kind": "individual", "occupation": "worker", "summary": "Giỏi"}
    assert (
        await submit_proposal_form(recording_visitor, form, {**person, "subject_name": "Sở Y tế"})
    ).status_code == 422
    assert (
        await submit_proposal_form(recording_visitor, form, {**person, "subject_name": "Hoàng Thị B"})
    ).status_code == 303
    candidature: Candidature = recorded.last[2]
    assert (candidature.round_id, candidature.subject_name) == ("", "Hoàng Thị B")


async def test_a_namesake_at_another_workplace_is_asked_about(recording_visitor, recorded, populated):
    lan = {"subject_id": "lan", "subject_name": "Lường Thị Lan"}
    person = {"subject_kind": SubjectKind.INDIVIDUAL, **lan}
    store_nomination(populated.database, NominationStage.IN_BLOC, UNIT, id="n-lan", **person)
    form = await open_proposal_form(recording_visitor, "provincial_emulation_fighter", "merit")
    typed = {"subject_name": "Lường Thị Lan", "occupation": "worker", "summary": "Giỏi"}
    assert (await submit_proposal_form(recording_visitor, form, typed)).status_code == 303
    assert recorded.last[2].subject_id == "lan"

    typed |= {"address": "Trạm Hai", "birth": "8/3/1985"}
    response = await submit_proposal_form(recording_visitor, form, typed)
    assert (response.status_code, "Hãy chọn đúng đối tượng" in response.text) == (
        422,
        True,
    )  # "Choose the right nominee"
    [new_id] = re.findall(r'<option value="(\w+)" *>Đối tượng khác', response.text)  # "Somebody else"
    for answer in ("lan", new_id):
        assert (await submit_proposal_form(recording_visitor, form, {**typed, "same_as": answer})).status_code == 303
        sent = recorded.last[2]
        assert (sent.subject_id, sent.subject_name, sent.birth) == (answer, "Lường Thị Lan", "1985-03-08")


async def test_no_form_of_address_is_preselected_and_a_proposal_without_one_is_accepted(recording_visitor, recorded):
    form = await open_proposal_form(recording_visitor, "provincial_emulation_fighter", "merit")
    assert form.untouched["honorific"] == []

    person = {"subject_name": "Hoàng Thị B", "honorific": "none", "occupation": "worker", "summary": "Giỏi"}
    answer = await submit_proposal_form(recording_visitor, form, person)
    assert answer.status_code == 303, answer.text
    assert recorded.last[2].particulars.honorific is None
