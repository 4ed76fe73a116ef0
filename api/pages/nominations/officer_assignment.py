"""The form by which an officer takes a dossier, gives it to a colleague or releases it."""

from fastapi import APIRouter

from api.pages.base.act_submission import submit_request
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import Form
from api.pages.base.receipt_cookie import AnyReceipt
from api.pages.nominations.nomination_page import show_nomination_papers
from api.web.route_classes import SnapshotRoute
from suyton.domain.nomination.officer_assignment import AssignOfficer, ReleaseOfficer

router = APIRouter(prefix="/nominations/{nomination_id}", route_class=SnapshotRoute)


@router.post("/officer")
@form_route(show_nomination_papers, "/nominations/{nomination_id}")
async def set_officer(nomination_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    if officer_id := form.get_text("officer_id"):
        return await submit_request(ctx, form, nomination_id, AssignOfficer, form.get_text("instead_of"), officer_id)
    return await submit_request(ctx, form, nomination_id, ReleaseOfficer, form.get_text("instead_of"))
