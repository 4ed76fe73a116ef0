"""Each case's workflow reports its status, and the Temporal Web UI shows the same."""

import pytest

from tests.environments.offices import run_office
from tests.factories.blanks import FLAG
from tests.support.office import Office
from workflows.messages import CaseStatus

pytestmark = pytest.mark.slow


async def query_status(office: Office, chain: str) -> CaseStatus:
    handle = office.client.get_workflow_handle(chain)
    return await handle.query("status", result_type=CaseStatus)


async def query_awaited(office: Office, chain: str) -> tuple[str, str, set[str]]:
    reported = await query_status(office, chain)
    assert reported.last_act is not None
    return reported.stage, reported.waits_for, {task.act for task in reported.awaited}


async def test_a_case_and_the_body_that_has_it_report_who_is_awaited(dev_server, database):
    async with run_office(dev_server, database) as office:
        await office.open_round()
        flag = await office.propose("ban-dan-toc", FLAG)
        case = f"nomination:{flag}"
        bloc_year = f"round:{office.round_id}"
        await office.score_units()
        stage, whom, acts = await query_awaited(office, bloc_year)
        assert (stage, acts) == ("adopted", {"open_ballot"})
        assert whom == "the leader to open the ballot"
        await office.put_to_vote(flag)
        in_ballot = await query_status(office, case)
        assert (in_ballot.stage, in_ballot.lies_with) == ("in_ballot", bloc_year)
        assert in_ballot.waits_for == "its bloc to endorse it by secret ballot"
        voting = await query_status(office, bloc_year)
        assert voting.waits_for == "every unit to vote"
        assert voting.due_at == office.round.ballot_closes_at
        await office.endorse_in_bloc(flag)
        await office.send_to_appraisal(flag)
        stage, whom, acts = await query_awaited(office, case)
        assert (stage, acts) == ("in_appraisal", {"pass_appraisal"})
        assert whom == "the standing body to pass, return or refuse it"
        assert (await query_status(office, case)).due_at is not None
        await office.pass_appraisal(flag)
        sitting = await office.convene([flag])
        await office.record_presence(sitting, office.members)
        assert (await query_status(office, f"sitting:{sitting}")).waits_for == ("every member to vote or answer")
        await office.cast_votes(office.members, [flag])
        await office.wait_for_stage(flag, "awaiting_decision")
        concluded = await query_status(office, f"sitting:{sitting}")
        assert (concluded.stage, concluded.waits_for, concluded.due_at) == ("concluded", "", None)
        decision = await office.put_in_draft(flag, award=FLAG)
        assert (await query_status(office, case)).lies_with == f"decision:{decision}"
        assert (await query_status(office, f"decision:{decision}")).waits_for == (
            "the signer to read and sign it, or to send it back"
        )
        await office.sign_and_issue(decision)
        await office.wait_for_stage(flag, "awarded")
        awarded = await query_status(office, case)
        assert (awarded.waits_for, awarded.awaited, awarded.due_at) == ("", (), None)
        assert awarded.decision.endswith("/QĐ-UBND")


async def test_the_workflows_details_in_temporal_describe_its_stage_in_words(dev_server, database):
    async with run_office(dev_server, database) as office:
        await office.open_round()
        case = await office.propose("ban-dan-toc", FLAG)
        handle = office.client.get_workflow_handle(f"nomination:{case}")
        details = (await handle.query("__temporal_workflow_metadata")).current_details
        assert "**in_bloc** since" in details
        assert "Waits for its bloc's leader to open the ballot." in details
        assert "Last act: `unit:nomination:proposed`" in details
        await office.open_hold(case)
        details = (await handle.query("__temporal_workflow_metadata")).current_details
        assert "conclude the matter for which it is on hold" in details
        assert "endorse it" not in details
