"""What the API does on the database before it serves: store the rule packs, and invite the first administrator."""

import logging
from datetime import UTC, datetime

from sqlalchemy.exc import SQLAlchemyError

from suyton.adapters.operator_errors import describe_operator_error
from suyton.adapters.persistence.database import Database
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.archived_rulebooks import ArchivedRulebooks, archive_rulebooks
from suyton.domain.working_days import HANOI
from suyton.process import CannotStart
from suyton.settings import DatabaseSettings
from suyton.wording import Language, Wording

log = logging.getLogger("suyton")


def load_and_store_rulebooks(
    settings: DatabaseSettings, database: Database, language: Language = "en"
) -> ArchivedRulebooks:
    """Load the rule packs with the province's overlay, and store them. Raises CannotStart."""
    packs = RulePacks.load(overlay=settings.province_overlay)
    try:
        rulebooks = archive_rulebooks(packs, database.rulebooks)
        for province in database.case_queries.list_provinces():
            province_rules = rulebooks.in_force(province.id)
            today = datetime.now(HANOI).date()
            for rule, reason in province_rules.list_rejected_rules(today).items():
                log.warning("rules.left_out %s %s: %s", province.id, rule.key.removesuffix("@"), reason)
            for conflict in province_rules.list_conflicts(today):
                log.warning("rules.conflict %s: %s", province.id, conflict)
        return rulebooks
    except SQLAlchemyError as error:
        raise CannotStart(describe_operator_error(error, language) or str(error)) from error


def build_first_run_message(database: Database, public_url: str, language: Language = "en") -> str:
    """Return the first-run message with its sign-up link; empty once a province exists."""
    link = database.credentials.get_or_create_first_admin_link(datetime.now(UTC))
    if link is None:
        return ""
    url = f"{public_url}/join/{link.code}"
    return Wording.load().format_message(language, "console.no_province", address=url)
