"""The history of a round, a sitting or a decision."""

from collections.abc import Callable
from typing import Annotated

from fastapi import APIRouter, Path

from api.routes.paging import OptionalPage, paginate_list
from api.routes.read_dependencies import CallerVisibility, CaseQueriesAsOf
from api.schemas import examples
from api.schemas.responses import Listed
from api.services.visibility import get_visible_decision, get_visible_round, get_visible_sitting
from api.web.openapi_responses import describe_list
from api.web.route_classes import JsonRoute
from suyton.adapters.persistence.case_queries import CaseQueries, StoredCase
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.audit import SealedEntry
from suyton.domain.errors import Unknown

router = APIRouter(route_class=JsonRoute)


def _add_history_route(case_type: str, find_case: Callable[[CaseQueries, Visibility, str], StoredCase]) -> None:
    @router.get(
        f"/{case_type}s/{{{case_type}_id}}/history",
        name="history",
        tags=[f"{case_type}s"],
        summary=f"A {case_type}'s history",
        responses=describe_list(examples.FIRST_AUDIT_ENTRIES[case_type], Unknown),
    )
    def list_case_history(
        case_id: Annotated[str, Path(alias=f"{case_type}_id")],
        visibility: CallerVisibility,
        queries: CaseQueriesAsOf,
        page: OptionalPage,
    ) -> Listed[SealedEntry]:
        """List the case's hash-chained audit entries in order, as far as the caller may read them."""
        case = find_case(queries, visibility, case_id)
        return paginate_list(queries.list_chain_entries(case.chain, visibility), page)


_add_history_route("round", get_visible_round)
_add_history_route("sitting", get_visible_sitting)
_add_history_route("decision", get_visible_decision)
