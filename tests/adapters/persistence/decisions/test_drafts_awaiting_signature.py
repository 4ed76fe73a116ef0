"""A draft waits for the standing body only while its signer cannot sign."""

from dataclasses import replace

from suyton.adapters.persistence.accounts.directory import Account
from suyton.adapters.persistence.database import Database
from suyton.domain.decision.signing_certificates import seal_holder_id
from suyton.domain.nomination.printed_recipient_line import RecipientLine
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import ASSIGNMENT, CHAIRMAN, NOW, SIGNER, STANDING_OFFICER, add_to_now
from tests.support.papers.plain_papers import bind_plain, bound_to
from tests.support.people import ADMINISTRATOR


def list_awaited_acts(database: Database) -> list[tuple[str, Role]]:
    return [(task.act, task.role) for task in database.case_queries.list_case_tasks("decision:d-1")]


def record_draft(database: Database) -> None:
    database.accounts.save_account(Account(SIGNER.account_id, "pho-chu-tich", SIGNER.name), "x")
    (office,) = SIGNER.appointments
    database.accounts.add_appointment(SIGNER.account_id, office)
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    listed = samples.store_nomination(database, NominationStage.AWAITING_DECISION, "u1")
    database.cases.record_decision(samples.build_draft_step((listed,)))


def test_a_draft_goes_back_while_its_signer_cannot_sign(database):
    bind_plain(database)
    record_draft(database)
    sign = ("sign", Role.VICE_CHAIRMAN)
    reassign = ("reassign", Role.STANDING_OFFICER)
    database.unsigned_drafts.refresh_draft_tasks(NOW)
    assert list_awaited_acts(database) == [sign]

    ended = Act("end", CHAIRMAN, add_to_now(hours=1), "Đi học dài hạn")
    database.accounts.revoke_assignment(ASSIGNMENT.id, ended)
    for _ in range(2):
        database.unsigned_drafts.refresh_draft_tasks(add_to_now(hours=2))
    assert sorted(list_awaited_acts(database)) == [reassign, sign]
    (notice,) = database.case_queries.list_notices(STANDING_OFFICER, add_to_now(hours=3)).items
    assert (notice.code, notice.subject) == ("signer_unable", "decision:d-1")

    again = replace(ASSIGNMENT, id="a2", valid_from=add_to_now(hours=3))
    database.accounts.record_signing_assignment(again, CHAIRMAN, "again", add_to_now(hours=3))
    database.unsigned_drafts.refresh_draft_tasks(add_to_now(hours=4))
    assert list_awaited_acts(database) == [sign]

    (office,) = SIGNER.appointments
    database.accounts.add_appointment(SIGNER.account_id, replace(office, valid_to=add_to_now(hours=5)))
    database.unsigned_drafts.refresh_draft_tasks(add_to_now(hours=6))
    assert list_awaited_acts(database) == [reassign]


def test_the_clerk_prints_a_draft_while_its_signer_or_the_seal_has_no_certificate(database):
    record_draft(database)
    sign = ("sign", Role.VICE_CHAIRMAN)
    enter = ("issue_on_paper", Role.RECORDS_CLERK)
    for holder in (SIGNER.account_id, seal_holder_id("bac-kan")):
        database.unsigned_drafts.refresh_draft_tasks(NOW)
        assert sorted(list_awaited_acts(database)) == [enter, sign]
        bound = bound_to(holder)
        expiring = replace(bound, certificate=replace(bound.certificate, valid_to=add_to_now(hours=1)))
        database.certificates.bind(expiring, ADMINISTRATOR, holder, NOW)
    database.unsigned_drafts.refresh_draft_tasks(NOW)
    assert list_awaited_acts(database) == [sign]
    database.unsigned_drafts.refresh_draft_tasks(add_to_now(hours=2))
    assert sorted(list_awaited_acts(database)) == [enter, sign]


def test_preparing_a_draft_keeps_the_line_that_an_earlier_release_built(database):
    person = {"subject_kind": SubjectKind.INDIVIDUAL, "subject_id": "ly-thi-hoa", "subject_name": "Lý Thị Hoa"}
    case = samples.store_nomination(database, NominationStage.AWAITING_DECISION, **person)
    draft = samples.build_draft_step((case,)).state
    (recipient,) = database.cases.recipients_on(draft, NOW)
    old_recipient = replace(recipient, printed_line=RecipientLine("Lý Thị Hoa", "as it was drafted"))

    assert database.cases.recipients_on(replace(draft, recipients=(old_recipient,)), NOW) == (old_recipient,)


def test_whoever_gets_a_task_without_an_act_after_its_deadline_is_told_so_once(database):
    bind_plain(database)
    record_draft(database)
    database.accounts.revoke_assignment(ASSIGNMENT.id, Act("end", CHAIRMAN, add_to_now(days=40), "Đi học dài hạn"))
    for days in (41, 42):
        database.unsigned_drafts.refresh_draft_tasks(add_to_now(days=days))

    notices = database.case_queries.list_notices(STANDING_OFFICER, add_to_now(days=43)).items
    assert [notice.facts["act"] for notice in notices if notice.code == "task_overdue"] == ["reassign"]
