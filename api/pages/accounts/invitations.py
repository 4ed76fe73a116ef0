"""Invitation letters to copy, send or print for people who have not yet set a password."""

from dataclasses import dataclass

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.accounts.accounts import show_link
from api.pages.base.context import Desk, Proved
from api.pages.base.form_handling import answers_form
from api.pages.base.forms import AnyReceipt, Form
from api.schemas.people import LinkShown
from api.services.visibility import check_sight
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

    def letter(self, desk: Desk, body: str) -> tuple[str, ...]:
        """Return the paragraphs of the invitation; `body` is the name of the inviting body."""
        say, person = desk.say, self.person
        return (
            say("page.invitations.to", name=person.name, office=self.office),
            say("page.invitations.invites"),
            say("page.invitations.opens", until=self.link.works_until, address=self.link.address),
            say("page.invitations.login", login=person.login),
            f"{desk.actor.name}, {body}",
        )

    def works(self, desk: Desk) -> bool:
        """Return whether the link has not expired."""
        return self.link.works_until > desk.now


@router.get("")
def list_invitations(desk: Proved, of: str = "") -> Response:
    """List valid and expired invitations, and show the letter for one of them."""
    every = _invitations(desk)
    live = [one for one in every if one.works(desk)]
    return desk.page(
        "people/invitations.html",
        live=live,
        over=[one for one in every if not one.works(desk)],
        chosen=next((one for one in live if one.person.id == of), next(iter(live), None)),
        body=_body(desk),
    )


@router.get("/letters")
def show_letters(desk: Proved) -> Response:
    """Show the letters of all valid invitations on one page for printing."""
    live = [one for one in _invitations(desk) if one.works(desk)]
    return desk.page("people/letters.html", live=live, body=_body(desk))


@router.post("/renewal")
@answers_form(list_invitations, "/people/invitations")
async def renew_invitations(desk: Proved, form: Form) -> AnyReceipt | None:
    """Replace every expired invitation link with a new one."""
    receipt, why = None, desk.say("page.invitations.over_reason")
    every = await run_in_threadpool(_invitations, desk)
    for one in (one for one in every if not one.works(desk)):
        key = f"{form.key}.{one.person.id}"
        receipt = await desk.parts.acts.do(one.person.id, key, RenewAccess(desk.actor, why))
    return receipt


def _invitations(desk: Desk) -> list[Invitation]:
    people = {
        one.id: one
        for one in desk.parts.database.people.every(_find_province(desk))
        if one.stage is PersonStage.AT_WORK and not one.has_password
    }
    links = desk.parts.database.accounts.links(people)
    return [
        Invitation(one, show_link(desk, links[id_]), next(map(desk.office, one.held(desk.now)), ""))
        for id_, one in people.items()
        if id_ in links
    ]


def _body(desk: Desk) -> str:
    """Return the name of the province's standing body, which sends the invitations."""
    return desk.names.provinces[_find_province(desk)].standing_body_name


def _find_province(desk: Desk) -> str:
    """Return the id of the province that the user administers, or raise `Unknown`."""
    province_ids = desk.actor.scopes(Role.ADMINISTRATOR, desk.now)
    check_sight(bool(province_ids), "account", "")
    return province_ids[0]
