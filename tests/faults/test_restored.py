"""A backup is taken while people work, everything is put back to it, and they go on."""

import threading
from collections.abc import Callable
from pathlib import Path

import pytest

from suyton.demo.act_player import StoryPlayer
from suyton.demo.api_client import Site
from suyton.demo.stories import bloc_story
from suyton.demo.stories.unfinished_year_story import ECONOMY
from tests.environments.province import PASSWORD
from tests.faults.bloc_vote import ROUND_URL, cast, play_to_first_paper
from tests.support.machine import Machine
from tests.support.not_run import needs_postgresql

pytestmark = [pytest.mark.exhaustive, pytest.mark.longest]

PARTS = ("api", "worker", "temporal")


@needs_postgresql
@pytest.mark.timeout(600)
def test_people_go_on_from_a_backup_that_was_taken_while_they_worked(postgres_machine, tmp_path):
    machine = postgres_machine
    backups = tmp_path / "backups"
    with Site(machine.base_url, PASSWORD) as service:
        player = StoryPlayer(service, "restored", lambda line: None)
        bloc_story.open_round(player, ECONOMY)
        while_working(lambda: bloc_story.submit_all_nominations(player, ECONOMY), machine, backups)
        play_to_first_paper(player)
    [taken] = backups.glob("2*")
    assert not list(taken.glob("*key*"))
    restore_backup(machine, taken)
    # Everybody signs in again: the backup knows no token that was given out after it.
    with Site(machine.base_url, PASSWORD) as service:
        player = StoryPlayer(service, "restored", lambda line: None)
        # Under the same keys: what the backup has is answered from the book, the rest is done.
        bloc_story.submit_all_nominations(player, ECONOMY)
        play_to_first_paper(player)
        for place in range(1, len(ECONOMY.candidates)):
            cast(player, place)
        ended = player.wait_until_past_stages(ECONOMY.leader_login, ROUND_URL, {"balloting"})
        assert (ended["stage"], ended["tally"]["cast"]) == ("counted", len(ECONOMY.candidates))
        bloc_story.report_round_result(player, ECONOMY)
    status, output = machine.verify()
    assert status == 0, output
    assert machine.run("repair")[0] == 0
    status, output = machine.run("doctor", "--backups", str(backups))
    assert (status, "✓ Workflows" in output) == (0, True), output
    machine.assert_invariants_hold()


def while_working(work: Callable[[], None], machine: Machine, backups: Path) -> None:
    """Take the backup while the work runs."""
    working = threading.Thread(target=work)
    working.start()
    status, output = machine.run("backup", str(backups))
    working.join()
    assert status == 0, output


def restore_backup(machine: Machine, taken: Path) -> None:
    """Restore as docs/the-service-is-down.md instructs an operator."""
    for part in PARTS:
        machine.kill(part)
    status, output = machine.run("restore", str(taken))
    assert status == 0, output
    machine.start_temporal()
    machine.start_worker()
    machine.start_api()
    machine.await_temporal()
    status, output = machine.run("repair")
    assert status == 0, output
