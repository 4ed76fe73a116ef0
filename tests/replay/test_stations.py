"""Each station's method does that station's work: emptied, the station stops working."""

import inspect
import re

import pytest
from temporalio import workflow

from tests.replay.replayer import WORKFLOW_BY_NOUN, find_workflow, replay
from workflows import bloc_round, decision, nomination, sitting

WITH_COMMANDS = [
    ("agency-agrees.2-nomination", "_await_appraisal"),
    ("returned-by-the-leader.2-nomination", "_await_completed_dossier"),
    ("awarded.2-nomination", "_await_council_vote"),
    ("awarded.2-nomination", "_await_signed_decision"),
    ("begun-with-a-plan.1-round", "_await_registrations"),
    ("awarded.1-round", "_await_scores"),
    ("awarded.1-round", "_await_votes_and_count"),
    ("awarded.3-sitting", "_await_attendance"),
    ("awarded.3-sitting", "_await_votes_and_count"),
    ("awarded.4-decision", "_await_signature"),
]
"""Stations that set timers or count votes in this history."""

WITH_STATUS = [
    ("awarded.2-nomination", "_await_bloc_endorsement", "its bloc to endorse"),
    ("decided-by-the-unit.1-nomination", "_await_unit_decision", "the head of its unit"),
    ("opinions-after-the-council.2-nomination", "_await_opinions", "the written opinions"),
    ("cancelled.6-nomination", "_await_prize_recovery", "certificate and prize"),
    ("awarded.1-round", "_await_ballot_opening", "the leader to open the ballot"),
    ("tie-broken-in-the-bloc.1-round", "_await_tie_break", "the leader to break the tie"),
    ("awarded.1-round", "_await_report", "the leader to report"),
    ("tie-broken-at-the-council.4-sitting", "_await_tie_break", "the chair to break the tie"),
    ("awarded.4-decision", "_await_number", "the records clerk to give it its number"),
    ("awarded.4-decision", "_await_seal", "the records clerk to seal"),
]
"""Stations that only say in this history whom they await."""


async def wait_for_next_stage(self):
    stage = self._state.stage
    await workflow.wait_condition(lambda: self._state.stage is not stage)


@pytest.mark.parametrize(("history", "station"), WITH_COMMANDS)
async def test_an_emptied_station_issues_no_commands(history, station, monkeypatch):
    monkeypatch.setattr(find_workflow(history), station, wait_for_next_stage)
    with pytest.raises(workflow.NondeterminismError):
        await replay(history)


@pytest.mark.parametrize(("history", "station", "whom"), WITH_STATUS)
async def test_an_emptied_station_awaits_nobody(history, station, whom, monkeypatch):
    async def is_awaited():
        statuses = []
        monkeypatch.setattr(workflow, "set_current_details", statuses.append)
        await replay(history)
        return any(f"Waits for {whom}" in status for status in statuses)

    assert await is_awaited()
    monkeypatch.setattr(find_workflow(history), station, wait_for_next_stage)
    assert not await is_awaited()


async def test_the_appraisal_times_its_consultations(monkeypatch):
    async def wait_without_consultations(self):
        await self._wait_with_deadline("the standing body")

    cls = nomination.NominationWorkflow
    await replay("agency-agrees.2-nomination")
    monkeypatch.setattr(cls, "_await_appraisal", wait_without_consultations)
    with pytest.raises(workflow.NondeterminismError):
        await replay("agency-agrees.2-nomination")


def test_every_station_is_tested_above():
    tested = {(find_workflow(row[0]), row[1]) for row in (*WITH_COMMANDS, *WITH_STATUS)}
    assert tested == {
        (cls, station)
        for cls in WORKFLOW_BY_NOUN.values()
        for station in re.findall(r"self\.(_await_\w+)", inspect.getsource(cls.run))
    }


@pytest.mark.parametrize(
    ("module", "history", "stage"),
    [
        (nomination, "awarded.2-nomination", "IN_APPRAISAL"),
        (bloc_round, "awarded.1-round", "SCORING"),
        (sitting, "awarded.3-sitting", "CONVENED"),
        (decision, "awarded.4-decision", "IN_SIGNING"),
    ],
    ids=["nomination", "round", "sitting", "decision"],
)
async def test_a_stage_without_a_station_fails_loudly(module, history, stage, monkeypatch):
    without_it = type("Stage", (), {**module.Stage.__members__, stage: None})
    monkeypatch.setattr(module, "Stage", without_it)
    with pytest.raises(RuntimeError, match=f"no station.*{stage.lower()}"):
        await replay(history)
