"""The form by which an officer takes a dossier, gives it to a colleague or releases it."""

from api.pages.base.context import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form
from api.pages.nominations.nominations import show_nomination_papers
from api.web.routing import create_page_router

router = create_page_router("/nominations/{nomination_id}")


@router.post("/officer")
@form_route(show_nomination_papers, "/nominations/{nomination_id}")
def set_officer(nomination_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    officer_id, instead_of = form.get_text("officer_id"), form.get_text("instead_of")
    return ctx.container.acts.casework.set_officer(
        ctx.actor, form.idempotency_key, nomination_id, officer_id, instead_of
    )
