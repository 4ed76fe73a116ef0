"""The route that searches the audit log."""

import re
from typing import Annotated

from fastapi import APIRouter, Depends, Query
from pydantic import AwareDatetime, BeforeValidator

from api.routes.paging import RequestedPage
from api.routes.read_dependencies import CallerVisibility, narrow_to_case
from api.schemas import examples
from api.schemas.responses import Listed
from api.web.container import CaseQueriesDep
from api.web.openapi_responses import describe_list
from api.web.route_classes import JsonRoute
from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.domain.audit import SealedEntry

router = APIRouter(tags=["work"], route_class=JsonRoute)


def _restore_plus_sign(text: str) -> str:
    """Read `17:00:00 07:00` as `17:00:00+07:00`, because a plus sign in a URL arrives as a space."""
    return re.sub(r"(:[\d.]+) (\d\d:\d\d)$", r"\1+\2", text)


TimeInUrl = Annotated[AwareDatetime, BeforeValidator(_restore_plus_sign)]


def build_audit_filter(
    visibility: CallerVisibility,
    queries: CaseQueriesDep,
    noun: str = "",
    chain: str = "",
    nomination_id: Annotated[str, Query(description="Short for `chain=nomination:…`.")] = "",
    unit_id: Annotated[
        str, Query(description="Only this unit's nominations and records, without their rounds, sittings or decisions.")
    ] = "",
    bloc_id: str = "",
    award_id: str = "",
    stage: str = "",
    account_id: str = "",
    tag: str = "",
    since: TimeInUrl | None = None,
    before: TimeInUrl | None = None,
    signer_id: str = "",
) -> HistoryFilter:
    filters = HistoryFilter(
        case_type=noun,
        unit_id=unit_id,
        bloc_id=bloc_id,
        award_id=award_id,
        stage=stage,
        person_id=account_id,
        tag=tag,
        since=since,
        before=before,
        signer_id=signer_id,
        visible_to=visibility,
    )
    return narrow_to_case(queries, filters, "chain", chain, nomination_id)


@router.get("/history", name="history", summary="Search the audit log", responses=describe_list(examples.AUDIT_ENTRY))
def search_audit_log(
    filters: Annotated[HistoryFilter, Depends(build_audit_filter)], queries: CaseQueriesDep, page: RequestedPage
) -> Listed[SealedEntry]:
    """Search the audit log: newest first, or in order for a single chain.

    `account_id` finds the entries that a person made, or that a substitute made in their place. `signer_id` finds
    one entry for each decision that a person signed, whoever entered the signature, and omits entries that were
    corrected or annulled. In such an entry, `signature` names the signer.
    """
    return Listed.from_page(queries.list_audit_entries(filters, page.cursor, page.limit))
