"""Server cost of the signer's and the reviewer's pages while thousands of names wait for each of them.

Each draft names the people of one commune, who were nominated outside any bloc's round.
"""

import asyncio
import statistics
from dataclasses import replace
from datetime import UTC, datetime

from sqlalchemy.orm import Session

from bench.crowd import COMMUNES, begin_province
from bench.measuring import temporary_home
from bench.pages import SIGNER, request_page, serve_province
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.organisation import OwnPapersRow
from suyton.domain.decision.draft_review import DraftReview, ReviewStep
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.units.document_settings import OwnPapers
from tests.factories.postgres_cluster import running_cluster
from tests.factories.registrar import Registrar
from tests.factories.stored_drafts import FLOOD, store_draft

NAMES = 3_000
DRAFT_SIZES = (1, 30, 400)
TIMES = 5
REVIEWER = "thanh-tra"
REVIEW_STEP = ReviewStep("van-phong", "Văn phòng UBND tỉnh")


def report(name_count: int = NAMES) -> None:
    print(f"{name_count:,} names wait for the signer, and as many for a reviewer; the median of {TIMES} requests")
    print(f"{'in a draft':>10} {'CPU ms':>8} {'queries':>8}  page")
    with temporary_home() as home, running_cluster() as cluster:
        for draft_size in DRAFT_SIZES:
            with begin_province(home, cluster, f"drafts_of_{draft_size}") as database:
                last_draft_id = _store_drafts(database, max(name_count // draft_size, 1), draft_size)
                asyncio.run(_print_rows(database, draft_size, last_draft_id))


def _store_drafts(database: Database, draft_count: int, draft_size: int) -> str:
    """Store the drafts of the signer and of the reviewer, and return the id of the signer's last."""
    _appoint_reviewer(database)
    registrar = Registrar.begin(database)
    for prefix, review in (("R", DraftReview((REVIEW_STEP,))), ("S", DraftReview())):
        for number in range(draft_count):
            draft_id = f"d-{prefix}{number}"
            people = [(f"Hà Văn {draft_id} {place}", "Bác sĩ", FLOOD) for place in range(draft_size)]
            case_fields = {"unit_id": f"xa-{number % COMMUNES:03}", "bloc_id": "", "round_id": ""}
            store_draft(registrar, draft_id, people, case_fields, code=f"{prefix}{number:011}", review=review)
    with database.engine.begin() as connection:
        connection.exec_driver_sql("ANALYZE")
    return draft_id


def _appoint_reviewer(database: Database) -> None:
    appointment = Appointment(Role.DRAFT_REVIEWER, REVIEW_STEP.body_id, datetime(2020, 1, 1, tzinfo=UTC))
    database.accounts.add_appointment(REVIEWER, appointment)
    _, settings = database.province_settings.find_province_and_settings("bac-kan")
    listed_settings = replace(settings or OwnPapers(), reviewer_body_ids=(REVIEW_STEP.body_id,))
    with Session(database.engine) as session, session.begin():
        session.merge(OwnPapersRow(province_id="bac-kan", settings=listed_settings))


async def _print_rows(database: Database, draft_size: int, draft_id: str) -> None:
    pages = ((SIGNER, f"/signing?decision_id={draft_id}"), (REVIEWER, "/decisions/clearances"))
    async with serve_province(database, (SIGNER, REVIEWER)) as province:
        for login, path in pages:
            times_ms = [await request_page(province, login, path) for _ in range(TIMES)]
            print(f"{draft_size:10} {statistics.median(times_ms):8.0f} {province.statements:8}  {path}", flush=True)
