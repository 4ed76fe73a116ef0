"""The Chairman assigns signing authority, and revokes it."""

from dataclasses import replace

import pytest

from suyton.domain.decision.issuing.signing_capacity import with_paper_signer_and_capacity
from suyton.domain.decision.signers import get_signer_on_date
from suyton.domain.decision.signing_assignments import grant_signing_authority, revoke_assignment
from suyton.domain.errors import DeadlineInPast, NoLiveAssignment, NotAuthorised, WrongStage
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.working_days import HANOI
from suyton.wording import Wording
from tests.domain.cases import DAY, HOUR, NOW, PROVINCE, build_act, build_actor, build_assignment, build_decision

CHAIRMAN = build_actor(Role.CHAIRMAN)


def test_an_assignment_is_given_in_the_name_of_the_chairman_who_acts():
    successor = build_actor(Role.CHAIRMAN, account_id="the-new-chairman")
    step = grant_signing_authority(build_assignment(), build_act(successor))
    assert step.state.chairman_id == "the-new-chairman"
    assert step.entry.facts["signer"] == step.state.signer_id
    assert (step.entry.stage_from, step.entry.stage_to) == ("new", "given")


@pytest.mark.parametrize(
    "actor",
    [
        build_actor(Role.VICE_CHAIRMAN),
        build_actor(Role.ADMINISTRATOR),
        build_actor(Role.CHAIRMAN, "thai-nguyen"),
        build_actor(Role.CHAIRMAN, until=NOW),
    ],
    ids=["vice-chairman", "administrator", "another province", "out of office"],
)
def test_nobody_else_lends_or_ends_it(actor):
    with pytest.raises(NotAuthorised):
        grant_signing_authority(build_assignment(), build_act(actor))
    with pytest.raises(NotAuthorised):
        revoke_assignment(build_assignment(), build_act(actor, "away"))


@pytest.mark.parametrize(
    ("since", "until"),
    [(NOW - 9 * DAY, NOW), (NOW + 2 * DAY, NOW + 2 * DAY), (NOW + 2 * DAY, NOW + DAY)],
    ids=["already over", "empty", "backwards"],
)
def test_an_assignment_ends_after_it_begins_and_after_now(since, until):
    with pytest.raises(DeadlineInPast):
        grant_signing_authority(build_assignment(since=since, until=until), build_act(CHAIRMAN))


def test_a_revoked_assignment_is_dead_at_once_and_cannot_be_revoked_again():
    ended = revoke_assignment(build_assignment(), build_act(CHAIRMAN, "away")).state
    assert not ended.is_live(NOW)
    assert ended.is_live(NOW - DAY)
    with pytest.raises(WrongStage):
        revoke_assignment(ended, build_act(CHAIRMAN, "away"))


def test_an_assignment_yet_to_begin_can_be_revoked_and_never_lives():
    coming = build_assignment(since=NOW + DAY, until=None)
    ended = revoke_assignment(coming, build_act(CHAIRMAN, "away")).state
    assert not any(ended.is_live(NOW + n * DAY) for n in range(5))


TODAY = NOW.astimezone(HANOI).date()


def catch_refusal_message(refusal):
    return Wording.load().format_message("vi", f"error.{refusal.value.code}", **refusal.value.facts)


def test_a_chairman_who_was_not_in_office_on_the_day_is_not_called_unassigned():
    newly = replace(CHAIRMAN, appointments=(Appointment(Role.CHAIRMAN, PROVINCE, NOW),))
    assert get_signer_on_date(newly, PROVINCE, TODAY).role is Role.CHAIRMAN
    with pytest.raises(NoLiveAssignment) as refusal:
        get_signer_on_date(newly, PROVINCE, TODAY - DAY)
    # In English: day; does not hold the role
    assert catch_refusal_message(refusal).startswith(f"Ngày {TODAY - DAY:%d/%m/%Y}, {newly.name} không giữ vai trò")
    assert "phân công" not in catch_refusal_message(refusal)  # signing authority


def test_a_signer_who_left_office_during_a_day_may_have_signed_on_that_day():
    left = build_actor(Role.CHAIRMAN, until=NOW)
    assert get_signer_on_date(left, PROVINCE, TODAY).role is Role.CHAIRMAN
    with pytest.raises(NoLiveAssignment):
        get_signer_on_date(left, PROVINCE, TODAY + DAY)


def test_an_assignment_revoked_before_it_began_does_not_cover_a_paper_of_that_day():
    coming = build_assignment(since=NOW + HOUR, until=None)
    vice = get_signer_on_date(build_actor(Role.VICE_CHAIRMAN, account_id=coming.signer_id), PROVINCE, TODAY)
    assert with_paper_signer_and_capacity(build_decision(), vice, coming, TODAY).capacity == "for_the_chairman"
    ended = revoke_assignment(coming, build_act(CHAIRMAN, "away")).state
    with pytest.raises(NoLiveAssignment) as refusal:
        with_paper_signer_and_capacity(build_decision(), vice, ended, TODAY)
    # In English: day; has no signing authority
    assert catch_refusal_message(refusal).startswith(f"Ngày {TODAY:%d/%m/%Y}, {vice.name} không có phân công")
