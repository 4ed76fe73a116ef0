"""The navigation menu, with the user's task counts."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime

from api.services.visibility import OPERATOR_ROLES
from suyton.adapters.persistence.personal import Bookmark
from suyton.domain.authority import BLOC_ROLES, Actor, Role


@dataclass(frozen=True)
class MenuItem:
    """A menu entry; `label` is a wording key and `icon` the name of an icon."""

    address: str
    label: str
    icon: str
    count: int = 0
    """The number of the user's tasks on that page."""


PROVINCE_STAFF_ROLES = frozenset({Role.STANDING_OFFICER, Role.COUNCIL_SECRETARY, Role.AUDITOR})
SIGNING_ROLES = frozenset({Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.RECORDS_CLERK})
ASSIGNMENT_ROLES = frozenset({Role.CHAIRMAN, Role.STANDING_OFFICER, Role.RECORDS_CLERK})
UNIT_AND_BLOC_ROLES = frozenset({Role.UNIT_OFFICER, *BLOC_ROLES})
COUNCIL_ROLES = frozenset({Role.COUNCIL_MEMBER, Role.CHAIRMAN, Role.VICE_CHAIRMAN})

_WORK_MENU_ENTRIES: tuple[tuple[str, str, str, frozenset[Role], tuple[str, ...]], ...] = (
    ("/signing", "page.signing.title", "pen", SIGNING_ROLES, ("decision",)),
    ("/nominations", "page.nominations.title", "file", PROVINCE_STAFF_ROLES | UNIT_AND_BLOC_ROLES, ("nomination",)),
    ("/blocs", "page.blocs.title", "bloc", PROVINCE_STAFF_ROLES | UNIT_AND_BLOC_ROLES, ("round", "movement")),
    ("/sittings", "page.sittings.title", "meet", PROVINCE_STAFF_ROLES | COUNCIL_ROLES, ("sitting",)),
    ("/decisions", "page.decisions.title", "medal", frozenset(Role), ()),
    ("/assignments", "page.assignments.title", "key", ASSIGNMENT_ROLES, ()),
    ("/people", "page.people.title", "bloc", OPERATOR_ROLES, ()),
    ("/certificates", "page.certificates.title", "pen", frozenset({Role.ADMINISTRATOR}), ()),
    ("/subscriptions", "page.subscriptions.title", "bell", frozenset({Role.ADMINISTRATOR}), ("subscription",)),
    ("/exceptions", "page.exceptions.title", "alert", frozenset({Role.AUDITOR}), ()),
    ("/condition", "page.condition.title", "gear", OPERATOR_ROLES, ()),
)
"""Each entry: URL, label, icon, the roles that see it, and the case types it counts."""

REFERENCE_MENU = (
    MenuItem("/history", "page.history.title", "clock"),
    MenuItem("/statistics", "page.statistics.title", "chart"),
    MenuItem("/allowances", "page.allowances.short", "alert"),
    MenuItem("/rules", "page.rulebook.title", "book"),
    MenuItem("/units", "page.units.title", "flag"),
    MenuItem("/exemplars", "page.exemplars.short", "seed"),
    MenuItem("/prospects", "page.prospects.title", "medal"),
    MenuItem("/what-if", "page.what_if.title", "yes"),
)
"""The reference pages, shown to every role."""


def build_work_menu(actor: Actor, task_counts: Counter[str], now: datetime) -> tuple[MenuItem, ...]:
    held = {one.role for one in actor.appointments if one.is_live(now)}
    return (
        MenuItem("/tasks", "page.tasks.title", "inbox", task_counts.total()),
        *(
            MenuItem(address, label, icon, sum(task_counts[noun] for noun in nouns))
            for address, label, icon, roles, nouns in _WORK_MENU_ENTRIES
            if held & roles
        ),
    )


@dataclass(frozen=True)
class CountedBookmark:
    """A bookmark, with its current number of cases if that is cheap to count."""

    link: Bookmark
    count: int | None
    is_late: bool
