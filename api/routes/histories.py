"""The history of a round, a sitting or a decision."""

from collections.abc import Callable
from typing import Annotated

from fastapi import Path

from api.routes.query_params import CallerVisibility, RecordsAsOf
from api.schemas import examples
from api.schemas.responses import Listed
from api.services.visibility import get_visible_decision, get_visible_round, get_visible_sitting
from api.web.openapi import build_list_route_openapi_args
from api.web.routing import create_json_router
from suyton.adapters.persistence.case_queries import CaseQueries, StoredCase
from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.domain.audit import SealedEntry

router = create_json_router()


def _add_history_route(case_type: str, find_case: Callable[[CaseQueries, Visibility, str], StoredCase]) -> None:
    def list_case_history(
        case_id: Annotated[str, Path(alias=f"{case_type}_id")], visibility: CallerVisibility, records: RecordsAsOf
    ) -> Listed[SealedEntry]:
        """List the case's hash-chained audit entries in order, as far as the caller may read them."""
        case = find_case(records, visibility, case_id)
        return Listed(items=list(records.list_chain_entries(case.chain, visibility)))

    example = examples.FIRST_AUDIT_ENTRIES[case_type]
    documented = build_list_route_openapi_args(f"A {case_type}'s history", example, "unknown")
    path = f"/{case_type}s/{{{case_type}_id}}/history"
    router.get(path, name="history", tags=[f"{case_type}s"], **documented)(list_case_history)


_add_history_route("round", get_visible_round)
_add_history_route("sitting", get_visible_sitting)
_add_history_route("decision", get_visible_decision)
