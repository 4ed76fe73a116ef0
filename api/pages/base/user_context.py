"""The part of the page context that describes the user's work: their roles, tasks, menu and demo tour."""

from collections import Counter
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property
from typing import Any

from starlette.datastructures import QueryParams

from api.pages.base.case_page_components import QueuePosition, find_queue_position
from api.pages.base.demo_guide import VISITOR_COOKIE, TourProgress, find_tour_under_way
from api.pages.base.menu import CountedBookmark, Menu, build_menu
from api.pages.base.request_context import RequestContext
from suyton.adapters.persistence.accounts.user_data import Bookmark, Sidebar
from suyton.domain.case_references import parse_chain
from suyton.domain.procedure import Procedure
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.task import Task
from suyton.domain.units.organisation import Province, UnitHistory


@dataclass
class UserContext(RequestContext):
    _tasks_by_chains: dict[tuple[str, ...], tuple[Task, ...]] = field(default_factory=dict)

    @property
    def current_appointments(self) -> list[Appointment]:
        """The user's current appointments; the first one determines their home page."""
        appointments = self.actor.without_inherited_roles().appointments
        live_appointments = [appointment for appointment in appointments if appointment.is_live(self.now)]
        # A seat on the council comes with another post, which is the daily work.
        return sorted(live_appointments, key=lambda appointment: appointment.role is Role.COUNCIL_MEMBER)

    def is_officer_of(self, unit_id: str) -> bool:
        return self.actor.holds(Role.UNIT_OFFICER, unit_id, self.now)

    @property
    def may_nominate(self) -> bool:
        return any(map(self.name_lookup.is_unit_active, self.actor.scopes(Role.UNIT_OFFICER, self.now)))

    def may_nominate_for(self, unit_id: str) -> bool:
        return self.actor.holds(Role.UNIT_OFFICER, unit_id, self.now) and self.name_lookup.is_unit_active(unit_id)

    @property
    def own_ended_units(self) -> list[UnitHistory]:
        """The merged or dissolved units of an officer who has no other unit left."""
        unit_ids = () if self.may_nominate else self.actor.scopes(Role.UNIT_OFFICER, self.now)
        return [self.name_lookup.unit_histories.get_history(unit_id) for unit_id in unit_ids]

    @property
    def main_role_and_scope_labels(self) -> tuple[str, str]:
        if not (appointments := self.current_appointments):
            return "", ""
        main_appointment = appointments[0]
        scope_name = self.name_lookup.get_role_scope_name(main_appointment.role, main_appointment.scope_id)
        return self.get_label("role", main_appointment.role), scope_name

    @property
    def role_labels(self) -> tuple[str, ...]:
        return tuple(dict.fromkeys(map(self.format_role_and_scope, self.current_appointments)))

    def list_provinces_allowing_act(
        self, procedure: Procedure[Any, Any], act: StrEnum, stage: StrEnum
    ) -> tuple[Province, ...]:
        def allows_act(province: Province) -> bool:
            role_scopes = {
                Role.STANDING_OFFICER: province.standing_body_id,
                Role.COUNCIL_SECRETARY: province.council_id,
                Role.RECORDS_CLERK: province.id,
            }
            return act in procedure.open_acts(stage, self.actor_for_forms, role_scopes, self.now)

        return tuple(filter(allows_act, self.name_lookup.provinces_by_id.values()))

    @cached_property
    def user_tasks(self) -> tuple[Task, ...]:
        return self.container.case_queries.list_user_tasks(self.actor, self.now)

    def list_tasks_for_same_acts(self, *chains: str) -> tuple[Task, ...]:
        """List and cache the user's tasks on these cases, and their tasks for the same acts on other cases.

        This avoids loading all of a user's tasks, which may be thousands.
        """
        if chains not in self._tasks_by_chains:
            self._tasks_by_chains[chains] = self.container.case_queries.list_tasks_for_same_acts(
                chains, self.actor, self.now
            )
        return self._tasks_by_chains[chains]

    def find_task_queue_position(self, chain: str, act: str = "") -> QueuePosition | None:
        if self.past_day or self.is_on_demo_tour:
            return None
        return find_queue_position(self.list_tasks_for_same_acts(chain), chain, act)

    def find_next_task(self, finished_chain: str) -> Task | None:
        """Find the user's next task, of the same case type if possible; None while this page's case has a task."""
        if self.is_on_demo_tour or any(task.subject == self.case_chain for task in self.user_tasks):
            return None
        case_type = parse_chain(finished_chain).type
        return min(self.user_tasks, key=lambda task: task.case_type != case_type, default=None)

    @cached_property
    def menu(self) -> Menu:
        counts_by_case_type = self.container.case_queries.count_tasks_by_case_type(self.actor, self.now)
        task_counts = Counter({case_type: counts.tasks for case_type, counts in counts_by_case_type.items()})
        return build_menu(self.actor, task_counts, self.now)

    @cached_property
    def sidebar_data(self) -> Sidebar:
        return self.container.database.user_data.read_bookmarks_and_unseen_count(self.actor, self.now)

    @property
    def counted_bookmarks(self) -> tuple[CountedBookmark, ...]:
        return tuple(map(self._add_case_count_to_bookmark, self.sidebar_data.bookmarks))

    def _add_case_count_to_bookmark(self, bookmark: Bookmark) -> CountedBookmark:
        """Add the number of matching cases, but only to a filter on open cases, which are few."""
        path, _, query = bookmark.address.partition("?")
        params = QueryParams(query)
        if path != "/nominations" or not params.get("only"):
            return CountedBookmark(bookmark, None, is_late=False)
        stage_counts = self.container.case_queries.count_cases_by_stage(
            self.parse_nomination_filter(params), self.now
        ).values()
        return CountedBookmark(
            bookmark, sum(counts.case_count for counts in stage_counts), is_late=params["only"] == "late"
        )

    @cached_property
    def demo_tour(self) -> TourProgress | None:
        return find_tour_under_way(self.container, self.now)

    @property
    def follows_demo_tour(self) -> bool:
        return self.request.cookies.get(VISITOR_COOKIE) == self.actor.account_id

    @property
    def is_on_demo_tour(self) -> bool:
        """Whether this page shows one of the demo tour's cases. Such a page offers no link to the next case."""
        return self.demo_tour is not None and self.demo_tour.includes(self.case_chain)
