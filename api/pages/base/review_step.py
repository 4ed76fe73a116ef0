"""The review step of a form: a page shows what the act will do, and the confirmation sends back that review's hash.

On confirmation the review is computed again. If it differs, it is shown again and nothing is done.
"""

from collections.abc import Callable

from starlette.concurrency import run_in_threadpool

from api.pages.base.context import PageContext
from api.pages.base.form_parsing import ConfirmationNeeded, Form, FormError, Review
from suyton.domain.errors import DomainError
from suyton.domain.request import BaseRequest
from workflows.base.ids import build_update_id


async def require_review_confirmed(
    ctx: PageContext,
    form: Form,
    request_class: type[BaseRequest],
    build_review: Callable[[], Review],
    *,
    is_required: bool = False,
) -> None:
    """Raise ConfirmationNeeded if the form asks for a review, or confirms an outdated one.

    Only a user with a role for the act gets a review. ``build_review`` runs in a thread and may refuse the act; if it
    reads a case, it checks the permission for that case. With ``is_required`` the review is shown even to a form that
    does not ask for it.
    """
    if is_required or form.asks_for_review or form.is_review_confirmation:
        request_class.procedure.check_has_role(request_class.act, ctx.actor, ctx.now)
        await run_in_threadpool(_check_review_hash, ctx, form, build_review)


def _check_review_hash(ctx: PageContext, form: Form, build_review: Callable[[], Review]) -> None:
    try:
        review = build_review()
        if review.content_hash not in form.get_all_values("confirms"):
            raise ConfirmationNeeded(review)
    except (ConfirmationNeeded, DomainError, FormError):
        # A confirmation that is sent twice finds the changes of its own act.
        if not is_repeated_confirmation(ctx, form):
            raise


def is_repeated_confirmation(ctx: PageContext, form: Form) -> bool:
    account_id = ctx.actor.account_id
    return form.is_review_confirmation and ctx.container.case_queries.has_used_idempotency_key(
        account_id, build_update_id(account_id, form.idempotency_key)
    )
