"""Read-only queries on decisions, and the index of their files."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, fields, replace
from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, select, type_coerce
from sqlalchemy.orm import Session

from suyton.adapters.persistence.as_of import DatedQueries, past_state_query, state_on
from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.nomination_queries import EVERYTHING, Visibility, visible_rows
from suyton.adapters.persistence.signing import Series, next_number, paid_by_other_titles
from suyton.adapters.persistence.tables.cases import DecisionFileRow, DecisionRow
from suyton.adapters.persistence.transactions import Page, SortColumn, fetch_page, require_found
from suyton.domain.calendar import HANOI, end_of
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage, format_number
from suyton.domain.decision.issue import PaperStage, papers_of
from suyton.domain.decision.outline import redact_decision


@dataclass(frozen=True)
class DecisionFilter:
    """Empty fields do not filter; ``year`` is that of the drafting, in Hanoi."""

    award_id: str = ""
    stage: DecisionStage | None = None
    year: int = 0
    visible_to: Visibility | None = None
    dated_in: int = 0
    """The year of the decision's own date."""


@dataclass(frozen=True)
class DecisionLine:
    """A decision as one row of a list."""

    id: str
    kind: DecisionKind
    award_id: str
    honoured_name: str
    names: int
    number: str
    signer_name: str
    stage: DecisionStage
    stage_since: datetime
    due_at: datetime | None
    dated_on: date | None
    total_vnd: int


def record_decision_files(session: Session, decision: Decision) -> None:
    """Record the hashes of a decision's files. Those of earlier renderings stay recorded."""
    session.flush()
    for stage, file in papers_of(decision).items():
        if file is not None:
            insert_if_absent(
                session, DecisionFileRow, sha256=file.sha256, decision_id=decision.id, stage=stage
            )


_NEWEST = (
    SortColumn(DecisionRow.published_at, datetime, falls=True),
    SortColumn(DecisionRow.id, str),
)
_DECISIONS = (
    SortColumn(DecisionRow.drafted_at, datetime, falls=True),
    SortColumn(DecisionRow.id, str),
)


def _show_decision(visibility: Visibility, decision: Decision) -> Decision:
    return decision if visibility.has_all_of(decision.province_id) else redact_decision(decision)


def _decision_conditions(wanted: DecisionFilter, day: date | None) -> list[ColumnElement[bool]]:
    wheres: list[ColumnElement[bool]] = []
    stage: ColumnElement[Any] = DecisionRow.stage.expression
    if day is not None:
        stage = type_coerce(state_on(DecisionRow, day)["stage"].as_string(), stage.type)
    if wanted.award_id:
        wheres.append(DecisionRow.award_id == wanted.award_id)
    if wanted.stage:
        wheres.append(stage == wanted.stage)
    if wanted.visible_to is not None:
        wheres.extend(visible_rows(wanted.visible_to, DecisionRow))
    if wanted.visible_to is not None and day is not None and not wanted.visible_to.everything:
        # Only provincial staff see, on a past day, an entry that has been annulled since.
        is_central = DecisionRow.province_id.in_(wanted.visible_to.province_ids)
        wheres.append(is_central | (DecisionRow.stage_since < end_of(day)))
    if wanted.year:
        first, after = (
            datetime(year, 1, 1, tzinfo=HANOI) for year in (wanted.year, wanted.year + 1)
        )
        wheres += [DecisionRow.drafted_at >= first, DecisionRow.drafted_at < after]
    if wanted.dated_in:
        first_day, last_day = date(wanted.dated_in, 1, 1), date(wanted.dated_in, 12, 31)
        wheres.append(DecisionRow.dated_on.between(first_day, last_day))
    return wheres


class DecisionQueries(DatedQueries):
    def decision(self, decision_id: str, visible_to: Visibility = EVERYTHING) -> Decision:
        """Return a decision, redacted for this reader. Raises Unknown."""
        found: Decision | None
        if readable := _decision_conditions(DecisionFilter(visible_to=visible_to), self.day):
            query = past_state_query(DecisionRow, self.day).where(DecisionRow.id == decision_id)
            found = self._find(query.where(*readable))
        else:
            found = self._find_state(DecisionRow, decision_id, self.day)
        seen = _show_decision(visible_to, require_found(found, "decision", decision_id))
        if self.day is None or visible_to.has_all_of(seen.province_id):
            return seen
        # Show the current scan: one that was replaced may be of an unrelated paper.
        return replace(seen, issued_paper=self.as_of(None).decision(decision_id).issued_paper)

    def next_number(self, decision: Decision, year: int) -> str:
        """Return the number that the decision will have, unless the clerk takes another."""
        series = Series(decision.province_id, year, decision.symbol)
        with self._transactions.read() as session:
            return format_number(next_number(session, series), series.symbol)

    def decisions_by_id(self, ids: Iterable[str]) -> dict[str, Decision]:
        """Find these decisions by id. Unknown ones are left out."""
        query = past_state_query(DecisionRow, self.day).where(DecisionRow.id.in_(tuple(ids)))
        return {one.id: one for one in self._list(query)}

    def changes_of(
        self, decision_id: str, visible_to: Visibility = EVERYTHING
    ) -> tuple[Decision, ...]:
        """List the decisions and drafts that refer to this one, in the order of drafting."""
        changes = (
            past_state_query(DecisionRow, self.day)
            .where(DecisionRow.refers_to == decision_id)
            .where(*_decision_conditions(DecisionFilter(visible_to=visible_to), self.day))
            .order_by(DecisionRow.drafted_at, DecisionRow.id)
        )
        return tuple(_show_decision(visible_to, one) for one in self._list(changes))

    def decisions(
        self, cursor: str = "", limit: int = 50, wanted: DecisionFilter | None = None
    ) -> Page[Decision]:
        """Return a page of decisions, most recently drafted first."""
        wheres = _decision_conditions(wanted or DecisionFilter(), self.day)
        listed = past_state_query(DecisionRow, self.day).where(*wheres)
        with self._transactions.read() as session:
            page: Page[Decision] = fetch_page(session, listed, _DECISIONS, cursor, limit)
        visibility = (wanted and wanted.visible_to) or EVERYTHING
        return page.of(lambda one: _show_decision(visibility, one))

    def paid_by_other_titles(
        self, decisions: Collection[Decision], at: datetime
    ) -> Mapping[str, int]:
        """Return, by nomination, what other titles of the same day pay to these recipients."""
        with self._transactions.read() as session:
            return paid_by_other_titles(session, decisions, at.astimezone(HANOI).date())

    def decision_lines(self, wanted: DecisionFilter, cursor: str = "") -> Page[DecisionLine]:
        """List decisions without their states, since one may name hundreds."""
        if self.day is not None:
            names = [one.name for one in fields(DecisionLine)]
            then = self.decisions(cursor, wanted=wanted)
            return then.of(lambda one: DecisionLine(*(getattr(one, name) for name in names)))
        listed = select(DecisionRow).where(*_decision_conditions(wanted, None))
        with self._transactions.read() as session:
            page = fetch_page(session, listed, _DECISIONS, cursor, 50)
            return page.of(lambda row: from_row(row, DecisionLine))

    def awards_decided(self, visibility: Visibility) -> tuple[str, ...]:
        """List the ids of the awards that have a visible decision or draft."""
        awards = select(DecisionRow.award_id).where(
            *_decision_conditions(DecisionFilter(visible_to=visibility), self.day)
        )
        return self._list(awards.distinct().order_by(DecisionRow.award_id))

    def decision_by_code(self, code: str) -> Decision | None:
        """Find the issued decision with this verification code."""
        # A draft is not even loaded, so that response time does not reveal that it exists.
        found = select(DecisionRow.state).where(
            DecisionRow.code == code,
            DecisionRow.code != "",
            DecisionRow.stage == DecisionStage.ISSUED,
        )
        return self._find(found)

    def has_annulled_entry(self, code: str) -> bool:
        """Return whether the decision with this code was entered from paper and annulled."""
        found = select(DecisionRow.state).where(DecisionRow.code == code, DecisionRow.code != "")
        decision = self._find(found)
        return decision is not None and bool(decision.annulled_entries)

    def decisions_of_file(self, sha256: str) -> tuple[tuple[PaperStage, Decision], ...]:
        """List the decisions that have a file with this hash, each with the file's stage."""
        files = self._list_rows(
            select(DecisionFileRow.stage, DecisionRow.state)
            .join(DecisionRow, DecisionRow.id == DecisionFileRow.decision_id)
            .where(DecisionFileRow.sha256 == sha256)
            .order_by(DecisionFileRow.decision_id)
        )
        return tuple((stage, decision) for stage, decision in files)

    def published(self, cursor: str = "", limit: int = 50) -> Page[Decision]:
        """Return a page of the public list of decisions, most recently published first."""
        listed = select(DecisionRow.state).where(
            DecisionRow.published_at.is_not(None), DecisionRow.kind != DecisionKind.FORWARD
        )
        with self._transactions.read() as session:
            return fetch_page(session, listed, _NEWEST, cursor, limit)
