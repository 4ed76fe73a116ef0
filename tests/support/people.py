"""People for tests that need no accounts."""

from datetime import UTC, datetime

from suyton.domain.roles_and_permissions import Actor, Appointment, Role

LONG_AGO = datetime(2000, 1, 1, tzinfo=UTC)


class Anyone(Actor):
    """Somebody who may do and read everything."""

    def held(self, role: Role, scope_id: str, at: datetime) -> Appointment:
        return Appointment(role, scope_id, LONG_AGO)


def build_person(account_id: str, *roles: tuple[Role, str]) -> Actor:
    """Someone who has held these roles at these scopes since long ago."""
    held = tuple(Appointment(role, scope_id, LONG_AGO) for role, scope_id in roles)
    return Actor(account_id, account_id, held)


def member(number: int) -> Actor:
    """The council's member of this number."""
    return build_person(f"uy-vien-{number:02}", (Role.COUNCIL_MEMBER, "hoi-dong"))


STANDING_OFFICER = build_person("so-noi-vu", (Role.STANDING_OFFICER, "so-noi-vu"))
SECRETARY = build_person("thu-ky", (Role.COUNCIL_SECRETARY, "hoi-dong"))
CHAIRMAN = build_person("chu-tich", (Role.CHAIRMAN, "bac-kan"))
SIGNER = build_person("pho-chu-tich", (Role.VICE_CHAIRMAN, "bac-kan"))
CLERK = build_person("van-thu", (Role.RECORDS_CLERK, "bac-kan"))
ADMINISTRATOR = build_person("quan-tri", (Role.ADMINISTRATOR, "bac-kan"))
