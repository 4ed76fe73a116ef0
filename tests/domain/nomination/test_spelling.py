"""The limits of correcting a typing slip, and what later acts make of a correction."""

from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.nomination.appraisal import build_nomination_subject
from suyton.domain.nomination.history.as_of import rewind_nomination
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import CorrectSpelling, Resubmit, ReturnForSupplement
from suyton.domain.nomination.state import carry_over_from_withdrawn_case, without_personal_data
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from tests.domain.cases import DAY, NOW, apply_request, build_actor, build_nomination

OFFICER = build_actor(Role.STANDING_OFFICER)
CASE = replace(
    build_nomination(NominationStage.AWAITING_DECISION),
    subject_kind=SubjectKind.INDIVIDUAL,
    subject_id="hanh",
    subject_name="Lê Thị Hnah",
    particulars=Particulars(post="Chuyên vên"),
)


def correct(case, at=NOW, **words):
    return apply_request(case, CorrectSpelling(OFFICER, reason="Lỗi đánh máy", **words), at=at)


@pytest.mark.parametrize(
    ("case", "words", "refusal"),
    [
        (CASE, {"name": "Trần Văn Ba"}, errors.NotARespelling),
        (CASE, {"name": " ", "post": "Chuyên vên"}, errors.SpellingUnchanged),
        (replace(CASE, subject_name=""), {"address": "Phòng Dược"}, errors.NomineeIsUnit),
        (replace(CASE, subject_kind=SubjectKind.COLLECTIVE), {"post": "Kế toán"}, errors.ParticularUnfit),
    ],
)
def test_what_is_no_typing_slip_is_refused(case, words, refusal):
    with pytest.raises(refusal):
        correct(case, **words)


def test_respellings_do_not_add_up_even_across_a_return():
    case = correct(CASE, name="Lê Thị Hạnh").state
    case = apply_request(case, ReturnForSupplement(OFFICER, reason="Thiếu số liệu")).state
    case = apply_request(case, Resubmit(build_actor(Role.UNIT_OFFICER, case.unit_id), remark="Đã bổ sung")).state
    with pytest.raises(errors.NotARespelling):
        correct(case, name="Lê Thị Oanh")


@pytest.mark.parametrize("workplace", ["", "Phòng Dựơc"])
def test_an_annulled_amendment_does_not_bring_the_printed_workplace_to_the_record(workplace):
    case = correct(CASE.with_address(workplace), address="Phòng Dược").state
    amended_case = case.with_address("Văn phòng")
    restored_case = amended_case.with_address("Phòng Dược")

    workplaces = [build_nomination_subject(state).workplace for state in (case, amended_case, restored_case)]
    assert workplaces == [workplace, "Văn phòng", workplace]


def test_erasing_the_workplace_keeps_the_home_units_name():
    case = replace(CASE, home_unit_id="y-te", workplace="Tổ 1", particulars=Particulars(address="Tổ 1, Sở Y tế"))
    case = correct(case, address="Tổ 2, Sở Y tế").state
    assert correct(case, erase=("address",)).state.particulars.address == "Sở Y tế"


def test_a_past_day_shows_the_words_of_that_day():
    first = correct(CASE, post="Chuyên viên")
    second = correct(first.state, at=NOW + DAY, name="Lê Thị Hạnh", erase=("post",))

    for at, expected_case in ((NOW - DAY, CASE), (NOW, first.state)):
        past_case = rewind_nomination(second.state, [first.entry, second.entry], at)
        assert past_case.line == expected_case.line
        assert past_case.spelling_corrections == expected_case.spelling_corrections


def test_neither_a_new_proposal_nor_a_destroyed_dossier_keeps_a_correction():
    case = correct(CASE, name="Lê Thị Hạnh").state
    assert carry_over_from_withdrawn_case(CASE, case).spelling_corrections == ()
    assert "Lê Thị" not in repr(without_personal_data(case, NOW))


TEACHER = replace(CASE, particulars=Particulars(post="Giáo viên", printed_details="Giáo viên Trường Sao Mai"))


def check_resubmission(case, **words):
    Resubmit(build_actor(Role.UNIT_OFFICER), remark="Đã sửa", **words).check_before_accepting(case, NOW)


@pytest.mark.parametrize("words", [{"post": "Hiệu trưởng"}, {"address": "Trường Hoa Sen"}, {"erase": ("post",)}])
def test_a_new_post_or_workplace_is_refused_while_the_stated_words_keep_the_old_one(words):
    with pytest.raises(errors.PrintedDetailsOutdated):
        check_resubmission(TEACHER, **words)
    with pytest.raises(errors.PrintedDetailsOutdated):
        correct(TEACHER, name="Lê Thị Hạnh", **words)


@pytest.mark.parametrize(
    ("words", "details"),
    [
        ({"post": "Hiệu trưởng", "printed_details": "Hiệu trưởng Trường Sao Mai"}, "Hiệu trưởng Trường Sao Mai"),
        ({"post": "Hiệu trưởng", "erase": ("printed_details",)}, "Hiệu trưởng, Ban Dân tộc"),
        ({"address": "Trường Sao Mai"}, "Giáo viên Trường Sao Mai"),
    ],
)
def test_a_new_post_or_workplace_is_accepted_if_papers_will_print_it(words, details):
    check_resubmission(TEACHER, **words)
    assert correct(TEACHER, **words).state.line.details == details
