"""Check the invariants of a database on which tests have acted."""

from datetime import UTC, datetime, timedelta

from suyton.adapters.persistence.database import Database
from suyton.domain.invariants import Violation
from tests.environments.province import load_rule_packs
from tests.support.waiting import wait_until


def list_violations(database: Database) -> list[Violation]:
    """List the violations at once. Vacant roles are left out: these actors have no accounts."""
    violations = database.consistency.find_violations(settling=timedelta())
    return [violation for violation in violations if not violation.subject.startswith("role:")]


async def assert_invariants_hold(database: Database) -> None:
    """Wait until the last signals have arrived and nothing is violated."""
    database.rulebooks.save_rulebooks(load_rule_packs().packs(), datetime.now(UTC))  # for the base wages
    await wait_until(lambda: list_violations(database), lambda found: not found)
