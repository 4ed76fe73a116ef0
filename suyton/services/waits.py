"""Lists the waits that a reader may see, for the JSON API, the history pages and the export."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.history.wait_queries import WaitingCase
from suyton.adapters.persistence.paging import Page
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.audit import Cause, Entry
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.procedure import IN_ROUND_STAGES
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import TaskAct
from suyton.domain.waits.derivation import Wait, WaitSource
from suyton.domain.waits.officers import divide_among_officers
from suyton.domain.waits.recorded_tasks import RecordedTask, may_see_task
from suyton.domain.waits.related_cases import find_awaited_chain, group_by_awaited_chain, select_list_waits
from suyton.ports import Rulebooks
from suyton.services.visibility import may_read_unit_data

_WaitsByCase = Mapping[WaitingCase, Sequence[Wait]]


@dataclass(frozen=True, kw_only=True)
class WaitShown:
    """A time during which a case waited for one task, with one deadline."""

    case: str
    """The case that waited, as `type:id`."""
    stage: str
    """The case's stage when the wait began."""
    act: TaskAct | None = None
    """The task; null while a nomination waited for its round, sitting or decision, and if `source` is not `entry`."""
    role: Role | None = None
    """The role that held the task."""
    scope_id: str | None = None
    """The unit, bloc, body or province that held it; for a ballot, its round or sitting."""
    account_id: str | None = None
    """The person who held it, such as the dossier's officer; null if it lay with everybody who has the role there."""
    waits_for: str | None = None
    """The round, sitting or decision that had the nomination, as `type:id`. Its own waits say who held it there."""
    since: datetime
    """When the task could first be done."""
    ended_at: datetime | None = None
    """Null while the wait goes on."""
    paper_date: date | None = None
    """The date of a signed paper that was entered later. `working_days` and `late` count until that day."""
    due_at: datetime | None = None
    working_days: int
    """The working days after the day of `since`, up to and including the last day, or today."""
    late: bool | None = None
    """Whether the deadline passed before the wait ended; null without one, or if an earlier holder had missed it."""
    ended_with: str | None = None
    """The event type of the act that ended the wait. That may be another act than the task's, such as a return."""
    ended_by: str | None = None
    """The account behind that act; null if the service acted by itself, or the caller may not know."""
    ended_by_name: str | None = None
    """That person's name; also null if the dossier was destroyed."""
    source: WaitSource


@dataclass(frozen=True)
class WaitLists:
    database: Database
    rulebooks: Rulebooks
    visibility: Visibility
    now: datetime

    def list_page(self, year: int | None, cursor: str, case_limit: int) -> Page[WaitShown]:
        """List the waits of the next cases of an award year, or of all years. Each wait is listed once."""
        cases = self.database.waits.list_cases(year, self.visibility, cursor, case_limit)
        waits_by_chain = self.database.waits.map_waits([case.chain for case in cases.items])
        waits_by_case = {case: waits_by_chain[case.chain] for case in cases.items}
        return Page(self._show_waits(waits_by_case, self.now), cases.next_cursor)

    def list_for_case(
        self, case: Nomination | BlocRound | Sitting | Decision, until: datetime | None = None
    ) -> tuple[WaitShown, ...]:
        """List the waits of a case that the reader may read, as they stand now or stood at ``until``."""
        if isinstance(case, Decision) and not self.visibility.can_read_whole_province(case.province_id):
            return ()

        waits = self.database.waits.map_waits([case.chain], until)[case.chain]
        waiting_case = WaitingCase(case.chain, case.province_id)
        if isinstance(case, Nomination):
            waiting_case = WaitingCase(case.chain, case.province_id, case.unit_id, case.round_id)
            waits += self._list_waits_of_related_cases(case, waits, until)
        return self._show_waits({waiting_case: waits}, min(self.now, until or self.now))

    def _list_waits_of_related_cases(
        self, case: Nomination, waits: Sequence[Wait], until: datetime | None
    ) -> list[Wait]:
        """List what a nomination's round, sittings and drafts waited for while they had it, and its amendments' waits."""
        is_central = self.visibility.can_read_whole_province(case.province_id)
        own_waits_by_chain = {
            chain: own_waits
            for chain, own_waits in group_by_awaited_chain(waits, case.round_id).items()
            if is_central or chain.removeprefix("round:") in self.visibility.round_ids
        }
        amendment_chains = self.database.waits.list_amendment_chains(case) if is_central else []
        waits_by_chain = self.database.waits.map_waits([*own_waits_by_chain, *amendment_chains], until)

        related_waits = []
        for chain, own_waits in own_waits_by_chain.items():
            related_waits += select_list_waits(waits_by_chain[chain], own_waits, case.unit_id)
        for chain in amendment_chains:
            related_waits += waits_by_chain[chain]
        return related_waits

    def _name_officers(self, waits_by_case: _WaitsByCase, now: datetime) -> Iterator[tuple[WaitingCase, Wait]]:
        """Yield each case's waits, oldest first. The central offices get them divided among the dossier's officers."""
        central_chains = [
            case.chain
            for case in waits_by_case
            if case.unit_id and self.visibility.can_read_whole_province(case.province_id)
        ]
        casework_entries_by_chain = self.database.waits.map_casework_entries(central_chains, now)
        for case, waits in waits_by_case.items():
            parts: list[Wait] = []
            for wait in waits:
                parts += divide_among_officers(wait, casework_entries_by_chain.get(wait.start.chain, ()))
            for part in sorted(parts, key=lambda part: part.since):
                yield case, part

    def _show_waits(self, waits_by_case: _WaitsByCase, now: datetime) -> tuple[WaitShown, ...]:
        cases_and_waits = list(self._name_officers(waits_by_case, now))
        causes = self.database.waits.find_causes_of_ends((wait for _, wait in cases_and_waits), self.visibility)
        get_rulebook = cache(self._get_newest_rulebook)

        shown_waits = []
        for case, wait in cases_and_waits:
            if (wait.ready_at and now < wait.ready_at) or (wait.task and not self._may_know(case, wait.task)):
                continue
            ender_id, ender_name = self._name_ender(case, wait.end, causes)
            task = wait.task
            shown_waits.append(
                WaitShown(
                    case=wait.start.chain,
                    stage=wait.stage,
                    act=task.act if task else None,
                    role=task.role if task else None,
                    scope_id=task.scope_id if task else None,
                    account_id=task.account_id if task else None,
                    waits_for=self._find_visible_awaited_chain(case, wait),
                    since=wait.since,
                    ended_at=wait.end.at if wait.end else None,
                    paper_date=wait.paper_date if self._may_know_paper(case, wait) else None,
                    due_at=wait.due_at,
                    working_days=wait.count_working_days(now, get_rulebook(case.province_id)),
                    late=None if wait.inherits_delay else wait.is_late(now),
                    ended_with=wait.end.tag if wait.end else None,
                    ended_by=ender_id or None,
                    ended_by_name=ender_name or None,
                    source=wait.source,
                )
            )
        return tuple(shown_waits)

    def _get_newest_rulebook(self, province_id: str) -> Rulebook:
        """Return the rulebook whose calendar all cases of the province follow."""
        return self.rulebooks.in_force(province_id).packs()[-1]

    def _name_ender(
        self, case: WaitingCase, end: Entry | None, causes: Mapping[tuple[str, str], Cause]
    ) -> tuple[str, str]:
        """Return the account and name of whoever ended a wait, or empty strings."""
        if end is None or not self._may_know(case, end):
            return "", ""
        if end.role != Role.PROCESS:
            return end.account_id, end.account_name
        cause = causes.get((end.chain, end.key))
        return (cause.account_id, cause.name) if cause else ("", "")

    def _may_know(self, case: WaitingCase, holder: RecordedTask | Entry) -> bool:
        may_read_unit = may_read_unit_data(self.visibility, case.unit_id)
        return may_see_task(holder, may_read_unit=may_read_unit, agency_ids=self.visibility.agency_ids)

    def _may_know_paper(self, case: WaitingCase, wait: Wait) -> bool:
        """Return False for the dates of another unit's papers, such as the council's minutes on its nomination."""
        return wait.start.case_type != "nomination" or may_read_unit_data(self.visibility, case.unit_id)

    def _find_visible_awaited_chain(self, case: WaitingCase, wait: Wait) -> str | None:
        chain = None if wait.task else find_awaited_chain(wait, case.round_id)
        may_know = self.visibility.can_read_whole_province(case.province_id) or wait.stage in IN_ROUND_STAGES
        return chain if may_know else None
