"""The waits of cases that were late or may become so, cached because each page of exceptions needs a year's."""

from collections.abc import Iterable
from datetime import datetime
from operator import attrgetter
from typing import NamedTuple

from sqlalchemy import ColumnElement, CompoundSelect, ScalarSelect, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.history.wait_reading import read_waits
from suyton.adapters.persistence.tables.audit_log import ChainRow
from suyton.domain.waits.derivation import Wait
from suyton.domain.waits.recorded_tasks import TASK_CHAIN_PREFIX
from suyton.domain.working_days import end_of_day

_MAX_CACHED_CASES = 100_000


class LateWait(NamedTuple):
    """A wait that ended late, or an open one, which is late from ``due_at`` on."""

    due_at: datetime
    stage: str
    ended_at: datetime | None
    """For a paper that was entered later, the end of its day."""


_late_waits_by_hashes: dict[tuple[str, str | None], list[LateWait]] = {}
"""By the last hashes of a case's two chains, which change with everything that its waits follow from."""


def read_late_waits(session: Session, chains_query: CompoundSelect[str]) -> dict[str, list[LateWait]]:
    """Map the selected cases to their late waits, in the order of their ends."""
    case_chain = chains_query.subquery().c[0]
    # Subqueries, because PostgreSQL would scan all chains for a join.
    heads_query = select(case_chain, _select_last_hash(case_chain), _select_last_hash(TASK_CHAIN_PREFIX + case_chain))
    hashes_by_chain = {chain: (own_hash, task_hash) for chain, own_hash, task_hash in session.execute(heads_query)}

    late_waits_by_chain = {}
    for chain, hashes in hashes_by_chain.items():
        if (late_waits := _late_waits_by_hashes.get(hashes)) is not None:
            late_waits_by_chain[chain] = late_waits

    if len(_late_waits_by_hashes) > _MAX_CACHED_CASES:
        _late_waits_by_hashes.clear()
    for chain, waits in read_waits(session, hashes_by_chain.keys() - late_waits_by_chain.keys()).items():
        late_waits_by_chain[chain] = _late_waits_by_hashes[hashes_by_chain[chain]] = _select_late_waits(waits)
    return late_waits_by_chain


def _select_last_hash(chain: ColumnElement[str]) -> ScalarSelect[str]:
    return select(ChainRow.hash).where(ChainRow.chain == chain).scalar_subquery()


def _select_late_waits(waits: Iterable[Wait]) -> list[LateWait]:
    ended_waits = []
    open_waits = []
    for wait in waits:
        if wait.due_at and wait.end is None:
            open_waits.append(LateWait(wait.due_at, wait.stage, ended_at=None))
        elif wait.due_at and wait.end and wait.is_late(wait.end.at) is not False:
            ended_at = min(wait.end.at, end_of_day(wait.paper_date)) if wait.paper_date else wait.end.at
            ended_waits.append(LateWait(wait.due_at, wait.stage, ended_at))
    return [*sorted(ended_waits, key=attrgetter("ended_at")), *open_waits]
