"""The prize money of awards, read from the recipients of their decisions."""

from collections.abc import Mapping

from sqlalchemy import JSON, ColumnElement, Select, column, func, select, tuple_, type_coerce
from sqlalchemy.orm import Session

from suyton.adapters.persistence.queries.nomination_filters import (
    NominationFilter,
    build_nomination_conditions,
    choose_current_or_past_table,
)
from suyton.adapters.persistence.queries.visibility import EVERYTHING, build_visibility_conditions
from suyton.adapters.persistence.tables.cases import DecisionRow
from suyton.adapters.persistence.transactions import Queries


class PrizeQueries(Queries):
    def map_prizes(self, filters: NominationFilter) -> Mapping[str, int]:
        """Map the ids of the matching nominations to their prizes in VND, if the reader may read their decisions."""
        with self._transactions.open_read_session() as session:
            return dict(session.execute(_select_prizes(session, filters, _build_readable_conditions(filters))).all())

    def sum_prizes(self, filters: NominationFilter) -> int:
        """Sum what `map_prizes` returns, without reading the names of a decision whose recipients all match."""
        table = choose_current_or_past_table(filters)
        match_counts_query = select(table.decision_id, func.count()).where(*build_nomination_conditions(filters, table))
        do_all_recipients_match = tuple_(DecisionRow.id, DecisionRow.recipient_count).in_(
            match_counts_query.group_by(table.decision_id)
        )
        whole_decisions_sum_query = select(func.sum(DecisionRow.total_vnd)).where(
            do_all_recipients_match, *_build_readable_conditions(filters)
        )
        with self._transactions.open_read_session() as session:
            other_prizes = _select_prizes(
                session, filters, [~do_all_recipients_match, *_build_readable_conditions(filters)]
            ).subquery()
            return sum(
                int(session.scalar(query) or 0)
                for query in (whole_decisions_sum_query, select(func.sum(other_prizes.c.vnd)))
            )


def _build_readable_conditions(filters: NominationFilter) -> list[ColumnElement[bool]]:
    return build_visibility_conditions(filters.visible_to or EVERYTHING, DecisionRow)


def _select_prizes(
    session: Session, filters: NominationFilter, decision_conditions: list[ColumnElement[bool]]
) -> Select[str, int]:
    """Select each matching nomination's id and prize from the JSON of its decision."""
    table = choose_current_or_past_table(filters)
    matching_cases_query = select(table.decision_id, table.id).where(*build_nomination_conditions(filters, table))
    # Materialised, so that the database unpacks only these decisions.
    recipient_lists = (
        select(DecisionRow.id, type_coerce(DecisionRow.state, JSON)["recipients"].label("recipients"))
        .where(DecisionRow.id.in_(matching_cases_query.with_only_columns(table.decision_id)), *decision_conditions)
        .cte()
        .prefix_with("MATERIALIZED")
    )

    unpack_json_array = func.jsonb_array_elements if session.get_bind().dialect.name == "postgresql" else func.json_each
    recipient = (
        unpack_json_array(recipient_lists.c.recipients)
        .table_valued(column("value", JSON), joins_implicitly=True)
        .c.value
    )
    nomination_id = recipient["nomination_id"].as_string()
    return (
        select(nomination_id, recipient["prize_vnd"].as_integer().label("vnd"))
        .select_from(recipient_lists)
        .where(tuple_(recipient_lists.c.id, nomination_id).in_(matching_cases_query))
    )
