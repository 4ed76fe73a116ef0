"""The navigation menu: the work pages of each role with the user's task counts, and the reference pages."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime

from suyton.adapters.persistence.accounts.user_data import Bookmark
from suyton.domain.roles_and_permissions import BLOC_ROLES, CENTRAL_ROLES, OPERATOR_ROLES, Actor, Role

MAX_WORK_ENTRIES = 6
_EVERYBODY = frozenset(Role)
_ASSIGNMENT_ROLES = frozenset({Role.CHAIRMAN, Role.STANDING_OFFICER, Role.RECORDS_CLERK})
_CASE_ROLES = frozenset({Role.STANDING_OFFICER, Role.COUNCIL_SECRETARY, Role.AUDITOR, Role.UNIT_OFFICER, *BLOC_ROLES})
_ADMINISTRATOR = frozenset({Role.ADMINISTRATOR})


@dataclass(frozen=True)
class MenuItem:
    """A menu entry or a tab of one."""

    url: str
    label_key: str
    icon: str = ""
    roles: frozenset[Role] = _EVERYBODY
    """The roles that are offered it."""
    case_types: tuple[str, ...] = ()
    """The cases whose tasks it counts."""
    tabs: tuple["MenuItem", ...] = ()
    """The pages that share this entry."""
    leads_to: tuple[str, ...] = ()
    """Other pages on which it is marked as the current entry."""
    count: int = 0

    def includes(self, path: str) -> bool:
        urls = (self.url, *self.leads_to, *(tab.url for tab in self.tabs))
        return any(path == url or path.startswith(f"{url}/") for url in urls)


TASKS = MenuItem("/tasks", "page.tasks.title", "inbox", leads_to=("/signing",))
NOMINATIONS = MenuItem(
    url="/nominations", label_key="page.nominations.title", icon="file", roles=_CASE_ROLES, case_types=("nomination",)
)
BLOCS = MenuItem(
    url="/blocs", label_key="page.blocs.title", icon="bloc", roles=_CASE_ROLES, case_types=("round", "movement")
)
SITTINGS = MenuItem(
    url="/sittings",
    label_key="page.sittings.title",
    icon="meet",
    roles=frozenset(CENTRAL_ROLES) - {Role.RECORDS_CLERK},
    case_types=("sitting",),
)
DECISIONS = MenuItem("/decisions", "page.decisions.title", "medal")
PEOPLE = MenuItem("/people", "page.people.title", "bloc", OPERATOR_ROLES)
CERTIFICATES = MenuItem("/certificates", "page.certificates.title", "pen", _ADMINISTRATOR)
SUBSCRIPTIONS = MenuItem(
    url="/subscriptions",
    label_key="page.subscriptions.title",
    icon="bell",
    roles=_ADMINISTRATOR,
    case_types=("subscription",),
)
HEALTH = MenuItem("/condition", "page.condition.title", "gear", OPERATOR_ROLES)
AUDIT = MenuItem(
    "/history",
    "page.audit",
    "clock",
    tabs=(
        MenuItem("/history", "page.history.title"),
        MenuItem("/exceptions", "page.exceptions.title", roles=frozenset(CENTRAL_ROLES)),
        MenuItem("/allowances", "page.allowances.short"),
        MenuItem("/history?ask=altered", "page.log_check", roles=OPERATOR_ROLES),
    ),
)
REPORTS = MenuItem(
    "/statistics",
    "page.statistics.title",
    "chart",
    tabs=(
        MenuItem("/statistics", "page.statistics.overview"),
        MenuItem("/honours", "page.honours.title"),
        MenuItem("/prospects", "page.prospects.title"),
    ),
)

_ALL_ENTRIES = (
    *(TASKS, NOMINATIONS, BLOCS, SITTINGS, DECISIONS, AUDIT, REPORTS, PEOPLE, CERTIFICATES, SUBSCRIPTIONS, HEALTH),
    MenuItem("/assignments", "page.assignments.title", "key", _ASSIGNMENT_ROLES),
    MenuItem("/rules", "page.rulebook.title", "book"),
    MenuItem("/units", "page.units.title", "flag"),
    MenuItem("/exemplars", "page.exemplars.short", "seed"),
    MenuItem("/what-if", "page.what_if.title", "yes"),
)

_WORK_ENTRIES_BY_ROLE: Mapping[Role, tuple[MenuItem, ...]] = {
    **dict.fromkeys((Role.UNIT_OFFICER, *BLOC_ROLES), (NOMINATIONS, BLOCS, DECISIONS)),
    Role.STANDING_OFFICER: (NOMINATIONS, BLOCS, SITTINGS, DECISIONS, REPORTS),
    Role.COUNCIL_SECRETARY: (NOMINATIONS, SITTINGS),
    Role.COUNCIL_MEMBER: (SITTINGS,),
    **dict.fromkeys((Role.CHAIRMAN, Role.VICE_CHAIRMAN), (DECISIONS, REPORTS)),
    Role.AUDITOR: (NOMINATIONS, DECISIONS, AUDIT, REPORTS),
    Role.ADMINISTRATOR: (PEOPLE, CERTIFICATES, SUBSCRIPTIONS, HEALTH),
}
"""The menu entries of each role, besides its tasks. A role that is not listed gets the decisions."""


@dataclass(frozen=True)
class Menu:
    work_items: tuple[MenuItem, ...]
    reference_items: tuple[MenuItem, ...]
    """The reference pages, which are folded away."""

    def has_reference_page(self, path: str) -> bool:
        return any(item.includes(path) for item in self.reference_items)

    def list_tabs(self, path: str) -> tuple[MenuItem, ...]:
        """List the tabs of the menu entry that has a tab at this path; empty if no entry does."""
        for item in (*self.work_items, *self.reference_items):
            if any(tab.url == path for tab in item.tabs):
                return item.tabs
        return ()


def build_menu(actor: Actor, task_counts: Counter[str], now: datetime) -> Menu:
    """Build a user's menu. The main section has up to `MAX_WORK_ENTRIES` entries, in the order of the user's roles."""
    roles = [appointment.role for appointment in actor.appointments if appointment.is_live(now)]
    work_items = [TASKS]
    for role in roles:
        work_items += _WORK_ENTRIES_BY_ROLE.get(role, (DECISIONS,))
    main_items = list(dict.fromkeys(work_items))[:MAX_WORK_ENTRIES]

    def is_offered(item: MenuItem) -> bool:
        return item.roles == _EVERYBODY or not item.roles.isdisjoint(roles)

    def complete(item: MenuItem) -> MenuItem:
        """Add the item's task count, and drop the tabs that are not for the user's roles."""
        count = task_counts.total() if item is TASKS else sum(task_counts[case_type] for case_type in item.case_types)
        return replace(item, count=count, tabs=tuple(filter(is_offered, item.tabs)))

    return Menu(
        tuple(complete(item) for item in _ALL_ENTRIES if item in main_items),
        tuple(complete(item) for item in _ALL_ENTRIES if item not in main_items and is_offered(item)),
    )


@dataclass(frozen=True)
class CountedBookmark:
    """A bookmark, with its current number of cases if that is cheap to count."""

    bookmark: Bookmark
    case_count: int | None
    is_late: bool
