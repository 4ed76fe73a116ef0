"""Store a round with a score table, and fill in a unit's sheet."""

from suyton.adapters.persistence.database import Database
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.requests.score_sheets import ScoredStep, SubmitSelfSheet
from suyton.domain.round.score_table import ScoreTable
from suyton.domain.round.state import BlocRound
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import LEADER, NOW, apply_with_key
from tests.domain.cases import build_rulebook
from tests.factories.sheets import FIVE_CRITERIA_TABLE, build_self_score, build_sheet_lines
from tests.support.acting import act_of, build_adoption_request
from tests.support.people import build_person

OFFICER = build_person("u0", (Role.UNIT_OFFICER, "u0"))


def record_table(database: Database, before: BlocRound, table: ScoreTable, key: str) -> BlocRound:
    """Record that the leader adopts this score table, and return the round."""
    step = apply_with_key(before, build_adoption_request(LEADER, table, "Sửa"), key)
    database.cases.record_round(step)
    return step.state


def open_round_with_table(database: Database) -> BlocRound:
    """Record an open round that is scored by `FIVE_CRITERIA_TABLE`."""
    opened = samples.build_open_round_step()
    database.cases.record_round(opened)
    return record_table(database, opened.state, FIVE_CRITERIA_TABLE, "table")


def apply_self_sheet(round_: BlocRound, place: int = 0, key: str = "self") -> ScoredStep:
    """The unit fills its sheet as the one at this place does."""
    sheet = SubmitSelfSheet(OFFICER, "u0", 1, build_sheet_lines(build_self_score(place)))
    return sheet.validate_and_apply(round_, act_of(sheet, NOW, key), build_rulebook())
