"""Invitation letters to copy, send or print for people who have not yet set a password."""

from dataclasses import dataclass

from fastapi import APIRouter
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.accounts.staff_accounts import build_invitation_link_view
from api.pages.base.context import PageContext
from api.pages.base.dependencies import PasskeyConfirmed
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import Form
from api.pages.base.receipt_cookie import AnyReceipt
from api.schemas.sessions import LinkShown
from api.web.route_classes import SnapshotRoute
from suyton.domain.accounts.procedure import PersonStage
from suyton.domain.accounts.requests import RenewAccess
from suyton.domain.accounts.state import Person
from suyton.domain.roles_and_permissions import Role
from suyton.services.visibility import check_visible

router = APIRouter(prefix="/people/invitations", route_class=SnapshotRoute)


@dataclass(frozen=True)
class Invitation:
    person: Person
    link: LinkShown
    role_label: str
    """The label of the invited person's first role."""

    def format_letter_paragraphs(self, ctx: PageContext, inviting_body: str) -> tuple[str, ...]:
        say = ctx.say
        person = self.person
        return (
            say("page.invitations.to", name=person.name, office=self.role_label),
            say("page.invitations.invites"),
            say("page.invitations.opens", until=self.link.works_until, address=self.link.address),
            say("page.invitations.login", login=person.login),
            f"{ctx.actor.name}, {inviting_body}",
        )

    def is_unexpired(self, ctx: PageContext) -> bool:
        return self.link.works_until > ctx.now


@router.get("")
def list_invitations(ctx: PasskeyConfirmed, of: str = "") -> Response:
    invitations = _list_pending_invitations(ctx)
    live_invitations = [invitation for invitation in invitations if invitation.is_unexpired(ctx)]
    requested_invitation = next((invitation for invitation in live_invitations if invitation.person.id == of), None)
    return ctx.render_page(
        "account/invitations.html",
        live_invitations=live_invitations,
        expired_invitations=[invitation for invitation in invitations if not invitation.is_unexpired(ctx)],
        shown_invitation=requested_invitation or next(iter(live_invitations), None),
        standing_body_name=_get_standing_body_name(ctx),
    )


@router.get("/letters")
def show_invitation_letters(ctx: PasskeyConfirmed) -> Response:
    live_invitations = [invitation for invitation in _list_pending_invitations(ctx) if invitation.is_unexpired(ctx)]
    return ctx.render_page(
        "account/invitation_letters.html",
        live_invitations=live_invitations,
        standing_body_name=_get_standing_body_name(ctx),
    )


@router.post("/renewal")
@form_route(list_invitations, "/people/invitations")
async def renew_expired_invitations(ctx: PasskeyConfirmed, form: Form) -> AnyReceipt | None:
    receipt = None
    reason = ctx.say("page.invitations.over_reason")
    for invitation in await run_in_threadpool(_list_pending_invitations, ctx):
        if invitation.is_unexpired(ctx):
            continue
        idempotency_key = f"{form.idempotency_key}.{invitation.person.id}"
        receipt = await ctx.container.acts.perform_act(
            invitation.person.id, idempotency_key, RenewAccess(ctx.actor, reason)
        )
    return receipt


def _list_pending_invitations(ctx: PageContext) -> list[Invitation]:
    people_by_id = {
        person.id: person
        for person in ctx.container.database.people.list_province_staff(_get_administered_province_id(ctx))
        if person.stage is PersonStage.AT_WORK and not person.has_password
    }
    links_by_account_id = ctx.container.database.credentials.list_password_links(people_by_id)
    return [
        Invitation(
            person,
            build_invitation_link_view(ctx, links_by_account_id[account_id]),
            next(map(ctx.format_role_and_scope, person.list_unexpired_appointments(ctx.now)), ""),
        )
        for account_id, person in people_by_id.items()
        if account_id in links_by_account_id
    ]


def _get_standing_body_name(ctx: PageContext) -> str:
    return ctx.name_lookup.provinces_by_id[_get_administered_province_id(ctx)].standing_body_name


def _get_administered_province_id(ctx: PageContext) -> str:
    province_ids = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    check_visible(bool(province_ids), "account", "")
    return province_ids[0]
