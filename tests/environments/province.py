"""The demonstration province in a test's database, its people, and the rules of a year.

tests/seed-data.md says who its logins, blocs and units are.
"""

from datetime import datetime
from functools import cache

from suyton.adapters.rules import RulePacks
from suyton.demo.province_file import ProvinceFile, read_province_file
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.units.derived_roles import derive_bloc_roles
from suyton.domain.working_days import HANOI
from suyton.services.default_years import get_year_under_review

PASSWORD = "suyton-demo"
"""What every account of the demonstration signs in with."""


@cache
def province_file() -> ProvinceFile:
    """The demonstration province as its file gives it."""
    from suyton.demo.province_loading import BAC_KAN  # loads SQLAlchemy, which tests of the domain do not need

    return read_province_file(BAC_KAN)


def actor(login: str) -> Actor:
    """A person of the demonstration with all they hold, without any database.

    Raises:
        KeyError: nobody has this login.
    """
    officers = {officer.account.login: officer for officer in province_file().officers}
    officer = officers[login]
    held = officer.appointments
    held = (*held, *derive_bloc_roles(held, province_file().bloc_years))
    return Actor(officer.account.id, officer.account.name, held)


@cache
def load_rule_packs() -> RulePacks:
    """The rule packs with the overlay of Bắc Kạn."""
    return RulePacks.load()


def get_this_year() -> int:
    """Return the year that the service takes where a request leaves it out."""
    return get_year_under_review(load_rule_packs(), datetime.now(HANOI).date())
