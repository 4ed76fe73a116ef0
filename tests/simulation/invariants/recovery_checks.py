"""Checks that workflows keep up with the database, that repair succeeds, and that it invents nothing."""

from tests.simulation.checks import Finding, Findings
from tests.simulation.view import View
from tests.simulation.world import World
from workflows.base.ids import is_workflow_case_chain

RULE = "recovery"


class RecoveryChecks:
    def __init__(self, world: World, view: View) -> None:
        self._world = world
        self._view = view

    async def check_workflow_stages(self) -> list[Finding]:
        """Compare each case that has just changed with its workflow. A closed case needs none."""
        findings = []
        for chain in filter(is_workflow_case_chain, self._view.touched):
            case = self._view.states[chain]
            stage = await self._world.find_workflow_stage(chain)
            if stage != case.stage and not (stage is None and case.is_closed):
                detail = f"{chain} is {case.stage}, and its workflow is {stage or 'not running'}"
                findings.append(Finding(RULE, "a workflow is at another stage than its case", detail))
        return findings

    async def check_repair(self) -> list[Finding]:
        """Repair, and look again."""
        _, left = await self._world.repair()
        await self._world.wait_for_workflows()
        found_again, _ = await self._world.repair()
        await self._world.wait_for_workflows()
        kinds = {"repair leaves a difference": left, "repair finds something when it looks again": found_again}
        return [Finding(RULE, kind, " ".join(cases)) for kind, cases in kinds.items() if cases]

    def list_votes_without_key(self) -> set[str]:
        """List the chains of the open votes that have lost a key, and of their ballots. A restart may void these."""
        chains = set()
        for case in (*self._view.list_states("round", "balloting"), *self._view.list_states("sitting", "voting")):
            ballot_ids = {
                ballot_view.ballot.id for ballot_view in self._world.case_queries.list_ballot_views(case.chain)
            }
            if ballot_ids & self._world.lost_keys:
                chains |= {case.chain, *(f"ballot:{ballot_id}" for ballot_id in ballot_ids)}
        return chains

    def check_nothing_happened(self, excused_chains: set[str]) -> Findings:
        """Check the entries of damage at rest and its repair. No time has passed, so no deadline is due."""
        for entry in self._view.entries:
            if not excused_chains & {entry.chain, entry.facts.get("source")}:
                detail = f"{entry.chain} goes from {entry.stage_from} to {entry.stage_to}: {entry.reason}"
                yield Finding(RULE, f"damage at rest and repair record {entry.tag}", detail)
