"""``suyton access``: reset a password that no administrator can."""

from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import Path

import click

from suyton.adapters.rules import RulePacks
from suyton.cli.base import (
    command,
    exit_on_errors,
    reason_option,
    var_option,
)
from suyton.cli.database_access import (
    locate_stores,
    open_ready_database,
)
from suyton.cli.service_settings import find_public_url
from suyton.cli.terminal import format_refusal
from suyton.domain.accounts.requests import RenewAccess
from suyton.domain.errors import DomainError
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.process import CannotStart
from suyton.settings import SettingsFault


@command
@click.argument("login", help="The username. Its password and all its passkeys stop working.")
@reason_option
@var_option
@click.pass_obj
@exit_on_errors(SettingsFault, CannotStart)
@exit_on_errors(DomainError, describe=format_refusal)
def reset_password(environ: Mapping[str, str], login: str, reason: str, home: Path) -> None:
    now = datetime.now(UTC)
    renewal_request = RenewAccess(SYSTEM_ACTOR, reason)
    with open_ready_database(locate_stores(environ, home)) as database:
        person = database.people.get_person(database.credentials.find_id_by_login(login) or login)
        newest_rulebook = RulePacks.load().packs()[-1]
        database.people.apply_request(person, renewal_request, f"command:{now.isoformat()}", now, newest_rulebook)
        if link := database.credentials.find_password_link(person.id):
            click.echo(f"{login} chooses a password at {find_public_url(environ, home)}/join/{link.code}")
