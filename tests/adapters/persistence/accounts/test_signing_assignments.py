"""An assignment is given once and ended once, however often the act is sent."""

from dataclasses import replace
from datetime import datetime

import pytest

from suyton.adapters.persistence.accounts.directory import Account
from suyton.domain.errors import IdempotencyKeyReused, NotAuthorised, Unknown, WrongStage
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Actor, Role
from tests.adapters.persistence.samples import ASSIGNMENT, CHAIRMAN, NOW, SIGNER, add_to_now, build_actor_with_roles

VALID_FOR_AN_HOUR = replace(ASSIGNMENT, valid_to=add_to_now(hours=1))


def build_revocation(key: str, actor: Actor, at: datetime) -> Act:
    return Act(key, actor, at, "Đi học dài hạn")


def test_a_retried_assignment_is_recorded_once_even_after_it_has_expired(database):
    first = database.accounts.record_signing_assignment(VALID_FOR_AN_HOUR, CHAIRMAN, "give", NOW)
    assert database.accounts.record_signing_assignment(VALID_FOR_AN_HOUR, CHAIRMAN, "give", add_to_now(days=9)) == first
    assert len(database.case_queries.list_chain_entries(f"assignment:{ASSIGNMENT.id}")) == 1


def test_a_retried_revocation_is_recorded_once_and_returns_the_same_receipt(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    first = database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("end", CHAIRMAN, add_to_now(hours=1)))
    assert (
        database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("end", CHAIRMAN, add_to_now(hours=2)))
        == first
    )
    (stored,) = database.accounts.list_signing_assignments("bac-kan")
    assert stored.valid_to == add_to_now(hours=1)
    with pytest.raises(WrongStage):
        database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("end again", CHAIRMAN, add_to_now(hours=2)))


def test_a_key_belongs_to_one_act_of_one_person(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    with pytest.raises(IdempotencyKeyReused):
        database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("give", CHAIRMAN, NOW))
    with pytest.raises(IdempotencyKeyReused):
        database.accounts.record_signing_assignment(ASSIGNMENT, SIGNER, "give", NOW)


def test_a_refused_assignment_leaves_nothing_behind(database):
    with pytest.raises(NotAuthorised):
        database.accounts.record_signing_assignment(ASSIGNMENT, SIGNER, "give", NOW)
    assert database.accounts.list_signing_assignments("bac-kan") == ()
    assert database.case_queries.list_chain_entries(f"assignment:{ASSIGNMENT.id}") == ()


def test_no_account_may_bear_the_name_of_the_process(database):
    with pytest.raises(ValueError, match="kept for the process"):
        database.accounts.save_account(Account(SYSTEM_ACTOR.account_id, "process", SYSTEM_ACTOR.name), "x")


def test_both_acts_are_in_the_audit_log_with_the_signer(database):
    assignment_receipt = database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    assert database.accounts.list_signing_assignments("bac-kan") == (ASSIGNMENT,)
    ended = database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("end", CHAIRMAN, add_to_now(hours=1)))
    chain = database.case_queries.list_chain_entries(f"assignment:{ASSIGNMENT.id}")
    assert [hashed.hash for hashed in chain] == [assignment_receipt.hash, ended.hash]
    assert [hashed.entry.tag for hashed in chain] == ["chairman:assignment:given", "chairman:assignment:revoked"]
    assert {hashed.entry.facts["signer"] for hashed in chain} == {SIGNER.account_id}


def test_an_existing_assignment_cannot_be_created_and_an_unknown_one_cannot_be_revoked(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    with pytest.raises(IdempotencyKeyReused):
        database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give again", NOW)
    with pytest.raises(Unknown):
        database.accounts.revoke_assignment("a9", build_revocation("end", CHAIRMAN, NOW))


def test_nobody_but_the_chairman_of_the_province_assigns_or_revokes(database):
    elsewhere = build_actor_with_roles("chu-tich", (Role.CHAIRMAN, "cao-bang"))
    for actor in (SIGNER, elsewhere, build_actor_with_roles("chu-tich")):
        with pytest.raises(NotAuthorised):
            database.accounts.record_signing_assignment(ASSIGNMENT, actor, "k1", NOW)
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "k1", NOW)
    for actor in (SIGNER, elsewhere, build_actor_with_roles("chu-tich")):
        with pytest.raises(NotAuthorised):
            database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("k2", actor, NOW))
    assert database.accounts.list_signing_assignments("bac-kan") == (ASSIGNMENT,)


def test_a_revocation_ends_the_signers_overlapping_assignments(database):
    periods = {"a1": (0, 10), "live": (0, 30), "inside": (5, 8), "after": (10, 20)}
    for name, (start, end) in periods.items():
        assignment = replace(ASSIGNMENT, id=name, valid_from=add_to_now(days=start), valid_to=add_to_now(days=end))
        database.accounts.record_signing_assignment(assignment, CHAIRMAN, name, NOW)
    now = add_to_now(hours=1)
    receipts = {
        database.accounts.revoke_assignment(ASSIGNMENT.id, build_revocation("end", CHAIRMAN, now)).hash for _ in "12"
    }
    ends = {assignment.id: assignment.valid_to for assignment in database.accounts.list_signing_assignments("bac-kan")}
    assert ends == {"a1": now, "live": now, "inside": now, "after": add_to_now(days=20)}
    assert database.cases.assignment_for(SIGNER.account_id, "bac-kan", now) is None
    assert (len(receipts), len(database.case_queries.list_chain_entries("assignment:live"))) == (1, 2)
    assert list(database.case_queries.find_broken_audit_links()) == []


def test_revoking_a_future_assignment_leaves_the_current_one(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "give", NOW)
    coming = replace(ASSIGNMENT, id="a2", valid_from=add_to_now(days=1))
    database.accounts.record_signing_assignment(coming, CHAIRMAN, "give", NOW)
    database.accounts.revoke_assignment("a2", build_revocation("end", CHAIRMAN, NOW))
    assert database.cases.assignment_for(SIGNER.account_id, "bac-kan", NOW) == ASSIGNMENT
