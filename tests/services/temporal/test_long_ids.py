"""New workflow and update ids fit Temporal's 255 characters, and existing ids stay."""

from dataclasses import replace

import pytest

from suyton.domain.decision.requests import Number
from suyton.domain.nomination.candidature import Candidature, build_adjacent_attempt_ids
from suyton.domain.nomination.procedure import NominationStage
from suyton.services.proposal_parsing import choose_attempt
from suyton.services.temporal.act_sender import SentAct
from tests.adapters.persistence import samples
from tests.factories.databases import set_up_province

START = "2023.ban-dan-toc.bang-khen."


def build_candidature(chain_length, last="x", **more):
    subject_id = last.rjust(chain_length - len(f"nomination:{START}"), "x")
    return Candidature("ban-dan-toc", "bang-khen", 2023, subject_id=subject_id, **more)


@pytest.mark.parametrize(("length", "attempt", "suffix"), [(255, 1, ""), (253, 2, "~2")])
def test_an_id_that_fits_is_not_shortened(length, attempt, suffix):
    candidature = build_candidature(length, attempt=attempt)
    assert candidature.nomination_id == f"{START}{candidature.subject_id}{suffix}"


@pytest.mark.parametrize(("length", "attempt"), [(256, 1), (254, 2), (400, 1), (400, 12)])
def test_a_longer_id_is_shortened_and_stays_unique(length, attempt):
    ids = {build_candidature(length, last, attempt=attempt).nomination_id for last in "aab"}
    assert [len(f"nomination:{case_id}") <= 255 for case_id in ids] == [True, True]


def test_the_attempts_of_a_shortened_id_lead_to_each_other():
    first, second, third = (build_candidature(300, attempt=number).nomination_id for number in (1, 2, 3))
    assert build_adjacent_attempt_ids(first) == ("", second)
    assert build_adjacent_attempt_ids(second) == (first, third)


def test_the_long_id_of_an_earlier_release_is_found_so_that_nobody_is_proposed_twice(sqlite_database):
    set_up_province(sqlite_database)
    candidature = build_candidature(269)
    assert choose_attempt(sqlite_database, candidature) == candidature
    assert not sqlite_database.upgrades.has_overlong_nomination_id()
    stored = samples.store_nomination(sqlite_database, NominationStage.IN_BLOC, id=START + candidature.subject_id)
    chosen = choose_attempt(sqlite_database, candidature)
    assert (chosen.nomination_id, chosen.hashed_input) == (stored.id, candidature.hashed_input)
    assert sqlite_database.upgrades.has_overlong_nomination_id()


def test_the_update_id_of_a_bulk_act_fits_also_on_a_retry_and_keeps_its_beginning():
    act = SentAct("d-1", Number(samples.build_officer("ban-dan-toc")), f"bulk:{'ế' * 244}")
    assert len(act.with_fresh_update_id().update_id.encode()) <= 255
    assert act.id.startswith(f"{act.request.actor.account_id}:bulk:")
    assert act.id != replace(act, key=f"{act.key}2").id
    assert replace(act, key="k" * 200).id == f"{act.request.actor.account_id}:{'k' * 200}"
