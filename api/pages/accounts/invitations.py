"""Invitation letters to copy, send or print for people who have not yet set a password."""

from dataclasses import dataclass

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.accounts.accounts import show_link
from api.pages.base.context import PageContext, Proved
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form
from api.schemas.people import LinkShown
from api.services.visibility import check_visible
from api.web.routing import page_router
from suyton.domain.authority import Role
from suyton.domain.person import Person, PersonStage, RenewAccess

router = page_router("/people/invitations")


@dataclass(frozen=True)
class Invitation:
    """A person without a password, and the link by which they choose one."""

    person: Person
    link: LinkShown
    office: str
    """The label of their first office."""

    def letter(self, ctx: PageContext, body: str) -> tuple[str, ...]:
        """Return the paragraphs of the invitation; `body` is the name of the inviting body."""
        say, person = ctx.say, self.person
        return (
            say("page.invitations.to", name=person.name, office=self.office),
            say("page.invitations.invites"),
            say("page.invitations.opens", until=self.link.works_until, address=self.link.address),
            say("page.invitations.login", login=person.login),
            f"{ctx.actor.name}, {body}",
        )

    def is_unexpired(self, ctx: PageContext) -> bool:
        """Return whether the link has not expired."""
        return self.link.works_until > ctx.now


@router.get("")
def list_invitations(ctx: Proved, of: str = "") -> Response:
    """List valid and expired invitations, and show the letter for one of them."""
    every = _invitations(ctx)
    live = [one for one in every if one.is_unexpired(ctx)]
    return ctx.page(
        "people/invitations.html",
        live=live,
        over=[one for one in every if not one.is_unexpired(ctx)],
        chosen=next((one for one in live if one.person.id == of), next(iter(live), None)),
        body=_inviting_body_name(ctx),
    )


@router.get("/letters")
def show_letters(ctx: Proved) -> Response:
    """Show the letters of all valid invitations on one page for printing."""
    live = [one for one in _invitations(ctx) if one.is_unexpired(ctx)]
    return ctx.page("people/letters.html", live=live, body=_inviting_body_name(ctx))


@router.post("/renewal")
@form_route(list_invitations, "/people/invitations")
async def renew_invitations(ctx: Proved, form: Form) -> AnyReceipt | None:
    """Replace every expired invitation link with a new one."""
    receipt, why = None, ctx.say("page.invitations.over_reason")
    every = await run_in_threadpool(_invitations, ctx)
    for one in (one for one in every if not one.is_unexpired(ctx)):
        key = f"{form.key}.{one.person.id}"
        receipt = await ctx.container.acts.do(one.person.id, key, RenewAccess(ctx.actor, why))
    return receipt


def _invitations(ctx: PageContext) -> list[Invitation]:
    people = {
        one.id: one
        for one in ctx.container.database.people.every(_find_province(ctx))
        if one.stage is PersonStage.AT_WORK and not one.has_password
    }
    links = ctx.container.database.credentials.links(people)
    return [
        Invitation(one, show_link(ctx, links[id_]), next(map(ctx.office, one.held(ctx.now)), ""))
        for id_, one in people.items()
        if id_ in links
    ]


def _inviting_body_name(ctx: PageContext) -> str:
    """Return the name of the province's standing body, which sends the invitations."""
    return ctx.names.provinces[_find_province(ctx)].standing_body_name


def _find_province(ctx: PageContext) -> str:
    """Return the id of the province that the user administers, or raise `Unknown`."""
    province_ids = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    check_visible(bool(province_ids), "account", "")
    return province_ids[0]
