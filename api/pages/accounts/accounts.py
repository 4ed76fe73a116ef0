"""Pages on which the administrator manages accounts and users manage their own."""

from collections import Counter, defaultdict
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any, TypeVar

from pydantic import TypeAdapter
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.errors import SignInRefused
from api.pages.accounts.sign_in import complete_sign_in, is_cross_site_form
from api.pages.base.act_forms import Offer, Offers, build_form, build_forms, do_act, read_act
from api.pages.base.context import AnyContext, PageContext, SignedIn
from api.pages.base.form_handling import form_route, handle_submitted_form
from api.pages.base.formatting import Options
from api.pages.base.forms import (
    AnyReceipt,
    FieldError,
    Form,
    FormError,
    Refusal,
    Review,
    read_form_password,
    read_posted_form,
)
from api.pages.base.reviews import check_reviewed, is_repeated
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.schemas.people import LinkShown
from api.services.queries.history_search import says
from api.services.visibility import check_staffed, check_visible
from api.web.auth.identity import change_password, read_session_secret
from api.web.files import as_file
from api.web.routing import page_router
from api.web.templating import case_address
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.credentials import Link
from suyton.adapters.persistence.transactions import read_pages
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.errors import PasswordKnown, PasswordShort
from suyton.domain.letters import ADDRESS, LetterTopic, MailWish, Rhythm
from suyton.domain.person import (
    PROCEDURE,
    REQUESTS,
    SINGLE_HOLDER_ROLES,
    STAND_IN_ROLES,
    AdmitPerson,
    Appoint,
    DismissPerson,
    EndAbsence,
    EnterAbsence,
    Office,
    Person,
    PersonAct,
    PersonStage,
    Relieve,
    midnight,
    parse_office,
)
from suyton.domain.request import name_of

router = page_router("/people")

SOON = timedelta(days=30)
"""An appointment that ends within this time is flagged in the list."""


GivenT = TypeVar("GivenT", AdmitPerson, Appoint)


@dataclass(frozen=True)
class PersonRow:
    """A row of the staff list: a person with their current and future appointments."""

    person: Person
    offices: tuple[Appointment, ...]
    ends_at: datetime | None
    """When the first appointment ends, if that is within `SOON`."""

    @property
    def is_here(self) -> bool:
        return self.person.stage is PersonStage.AT_WORK


STAFF_FILTERS: Mapping[str, Callable[[PersonRow], bool]] = {
    "": lambda line: line.is_here,
    "waiting": lambda line: line.is_here and not line.person.has_password,
    "ending": lambda line: line.ends_at is not None,
    "gone": lambda line: not line.is_here,
}
"""The filters of the staff list, by the value of the query parameter `only`."""


@router.get("")
def list_people(ctx: SignedIn) -> Response:
    """List the province's staff, for users who work in its central offices."""
    province_id = ctx.find_staffed_province()
    found = ctx.container.database.people.every(province_id)
    people = sorted(found, key=lambda one: vietnamese_sort_key(one.name, is_person=True))
    lines = [_build_person_row(one, ctx.now) for one in people]
    only, q = ctx.asked.get("only", ""), ctx.asked.get("q", "")[:MAX_SEARCH_LENGTH]
    matching = filter(STAFF_FILTERS.get(only, STAFF_FILTERS[""]), lines)
    admits = ctx.actor.holds(Role.ADMINISTRATOR, province_id, ctx.now)
    waiting = [one.person.id for one in lines if STAFF_FILTERS["waiting"](one)]
    links = (
        ctx.container.database.credentials.links(waiting) if admits and only == "waiting" else {}
    )
    return ctx.page(
        "people/list.html",
        people=[one for one in matching if says(f"{one.person.name} {one.person.login}", q)],
        counts={name: sum(map(meant, lines)) for name, meant in STAFF_FILTERS.items()},
        q=q,
        forms=[build_form(ctx, AdmitPerson, _offer_offices(ctx))] if admits else [],
        links={one: show_link(ctx, link) for one, link in links.items()},
    )


def show_link(ctx: PageContext, link: Link) -> LinkShown:
    """Return an invitation link for display; its URL is blank until passkey confirmation."""
    shown = LinkShown.of(link, ctx.container.settings.public_url)
    return shown.model_copy(update={"address": ""}) if ctx.actor.is_unproved else shown


def _build_person_row(person: Person, at: datetime) -> PersonRow:
    held = person.held(at)
    ends = [one.valid_to for one in held if one.valid_to and one.valid_to < at + SOON]
    return PersonRow(person, held, min(ends, default=None))


def _offer_offices(ctx: PageContext) -> Offer:
    given = [
        (str(one), ctx.office(one)) for one in ctx.names.list_offices(ctx.find_staffed_province())
    ]
    return Offer({"office": given}, hidden=["replaces"])


@router.post("/acts/admit_person")
@form_route(list_people)
async def admit_person(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Create an account for a new person."""
    request = read_act(form, AdmitPerson, ctx.actor)
    request = await _confirm_replacement(ctx, form, request, request.login)
    return await ctx.container.acts.accounts.create_account(ctx.actor, form.key, request)


async def _confirm_replacement(
    ctx: PageContext, form: Form, request: GivenT, account_id: str
) -> GivenT:
    """Ask the user to confirm whom an appointment to a single-holder office replaces.

    Raises `ConfirmationNeeded` until confirmed, then returns the request with `replaces` set.
    """
    if await run_in_threadpool(is_repeated, ctx, form):
        return replace(request, replaces=form.text("replacing"))
    holder = await run_in_threadpool(_find_replaced, ctx, request, account_id)
    if holder is None:
        return request
    role = ctx.term("role", parse_office(request.office).role)
    message = ctx.say("page.people.replaced", role=role, day=request.begins_on)
    review = Review([(holder.name, message)], "people/replacing.html", holder.id)
    await check_reviewed(ctx, form, lambda: review, is_required=True)
    return replace(request, replaces=holder.id)


def _find_replaced(
    ctx: PageContext, request: AdmitPerson | Appoint, account_id: str
) -> Person | None:
    office, begins = parse_office(request.office), midnight(request.begins_on)
    province_id = ctx.find_staffed_province()
    people = (
        ctx.container.database.people.every(province_id)
        if office.role in SINGLE_HOLDER_ROLES
        else ()
    )
    holders = (one for one in people if any(map(office.matches, one.held(begins))))
    return next((one for one in holders if one.id != account_id), None)


@router.get("/{account_id}")
def show_person(account_id: str, ctx: SignedIn) -> Response:
    """Show a person's appointments, pending invitation link and audit log."""
    person, acts = _find_person(ctx, account_id)
    held = person.held(ctx.now)
    given = dict.fromkeys(Office(one.role, one.scope_id) for one in held)
    waiting = _describe_own_tasks(ctx, person)
    offers: Offers = {
        Appoint: _offer_offices(ctx),
        Relieve: Offer({"office": [(str(one), ctx.office(one)) for one in given]}, lead=waiting),
        EnterAbsence: Offer({"substitute": _list_substitutes(ctx, person)}),
    }
    idle = set() if person.away(ctx.now) else {PersonAct.COME_BACK}
    if person.stage is PersonStage.AT_WORK and person.closes_at is None:
        idle.add(PersonAct.READMIT)
    leaves, idle = PersonAct.DISMISS in acts, idle | {PersonAct.DISMISS}
    acts = tuple(one for one in acts if one not in idle)
    link = ctx.container.database.credentials.link(person.id) if acts else None
    return ctx.page(
        "people/page.html",
        person=person,
        held=held,
        link=link and show_link(ctx, link),
        is_own=person.id == ctx.actor.account_id,
        leaves=leaves,
        forms=build_forms(ctx, [one for one in REQUESTS if one.act in acts], offers),
        entries=ctx.container.records.chain(person.chain),
    )


def _find_person(ctx: PageContext, account_id: str) -> tuple[Person, tuple[PersonAct, ...]]:
    """Return a colleague and the acts that the user may do on that account (none on their own)."""
    person = ctx.container.database.people.person(account_id)
    check_staffed(ctx.names.provinces.values(), ctx.actor, person, ctx.now)
    where = {Role.ADMINISTRATOR: person.province_id}
    acts = PROCEDURE.open_acts(person.stage, ctx.actor, where, ctx.now)
    return person, () if person.id == ctx.actor.account_id else acts


def _describe_own_tasks(ctx: PageContext, person: Person) -> tuple[str, ...]:
    """Describe the tasks assigned to this person by name, as a warning before they leave."""
    own = ctx.container.records.tasks(Actor(person.id, person.name), ctx.now)
    acts = Counter(task.act for task in own)
    what = ", ".join(f"{ctx.term('act', act)} ({count})" for act, count in acts.items())
    return (ctx.say("page.people.waits", what=what),) if what else ()


def _list_substitutes(ctx: PageContext, absent: Person) -> Options:
    """List possible substitutes for an absent person, labelled with their offices.

    Users choose among those who work in the same place; an administrator may choose anyone.
    """
    where = {one.scope_id for one in absent.held(ctx.now)}
    anyone = absent.id != ctx.actor.account_id
    return [
        (one.id, ctx.name_with_offices(one))
        for one in ctx.container.database.people.every(absent.province_id)
        if one.may_stand_in_for(absent, ctx.now) and one.id != ctx.actor.account_id
        if anyone or where & {held.scope_id for held in one.held(ctx.now)}
    ]


@router.get("/{account_id}/leaving")
def show_leaving(account_id: str, ctx: SignedIn) -> Response:
    """Show a leaver's offices, the open tasks of each, and the possible successors."""
    person, acts = _find_person(ctx, account_id)
    check_visible(PersonAct.DISMISS in acts, "account", account_id)
    held = [one for one in person.held(ctx.now) if not one.in_place_of]
    waiting = ctx.container.records.tasks(
        ctx.container.database.accounts.actor(account_id), ctx.now
    )
    own = {one.role: one for one in held}
    # Counts only: a task's title names a nominee, whom the administrator may not read.
    tasks: defaultdict[Appointment | None, Counter[str]] = defaultdict(Counter)
    for task in waiting:
        # A bloc leader's tasks belong to their appointment as unit officer.
        office = Office(task.role, task.scope_id)
        appointment = next(filter(office.matches, held), own.get(Role.UNIT_OFFICER))
        tasks[appointment][task.act] += 1
    return ctx.page(
        "people/leaving.html",
        waiting=_describe_own_tasks(ctx, person),
        person=person,
        held=[(Office(one.role, one.scope_id), tasks[one]) for one in held],
        colleagues=_list_substitutes(ctx, person),
    )


@router.post("/{account_id}/acts/{name}")
async def do_person_act(account_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act on a person's account."""
    case, again = f"account:{account_id}", partial(show_person, account_id, ctx)
    if name == name_of(DismissPerson):
        return await do_act(ctx, case, REQUESTS, name, partial(show_leaving, account_id, ctx))
    if name != name_of(Appoint):
        return await do_act(ctx, case, REQUESTS, name, again)

    async def submit(form: Form) -> AnyReceipt:
        request = read_act(form, Appoint, ctx.actor)
        request = await _confirm_replacement(ctx, form, request, account_id)
        return await ctx.container.acts.do(account_id, form.key, request)

    return await handle_submitted_form(ctx, submit, then=case_address(case), again=again)


# --- the user's own account -----------------------------------------------------------------------

own_router = page_router()


@own_router.get("/account")
def show_own_account(ctx: SignedIn) -> Response:
    """Show the user's own appointments, sessions, tokens, passkeys and e-mail settings."""
    credentials, account_id = ctx.container.database.credentials, ctx.actor.account_id
    person = ctx.container.database.people.person(account_id)
    own = [EndAbsence] if person.away(ctx.now) else []
    offers: Offers = {EnterAbsence: Offer({"substitute": _list_substitutes(ctx, person)})}
    return ctx.page(
        "people/account.html",
        held=ctx.appointments,
        sessions=credentials.sessions(
            account_id,
            read_session_secret(ctx.request),
            ctx.now,
            timedelta(minutes=ctx.container.settings.session_idle_minutes),
        ),
        tokens=credentials.tokens(account_id),
        away=person.away(ctx.now),
        forms=build_forms(ctx, [EnterAbsence, *own], offers)
        if _can_delegate_office(person, ctx)
        else [],
        keys=ctx.container.database.passkeys.of(account_id),
        wish=ctx.container.database.letters.wish(account_id),
        letter=next(iter(ctx.container.database.letters.written(account_id)), None),
        told=ctx.worded("told", LetterTopic),
        rhythms=ctx.worded("rhythm", Rhythm),
    )


@own_router.get("/account/data.json")
def download_own_data(ctx: SignedIn) -> Response:
    """Export the user's personal data as JSON, including their audit log entries."""
    with ctx.container.exports.take():
        written = TypeAdapter(Any).dump_json(_read_own_data(ctx), indent=2)
    return as_file(written, "application/json", f"{ctx.actor.account_id}.json")


def _read_own_data(ctx: PageContext) -> dict[str, object]:
    database, account_id = ctx.container.database, ctx.actor.account_id
    own_acts = partial(database.records.history, HistoryFilter(account_id=account_id))
    return {
        "person": database.people.person(account_id),
        "sessions": database.credentials.sessions(
            account_id, read_session_secret(ctx.request), ctx.now
        ),
        "tokens": database.credentials.tokens(account_id),
        "passkeys": [
            (one.name, one.created_at, one.used_at) for one in database.passkeys.of(account_id)
        ],
        "letters_to": database.letters.wish(account_id),
        "letters": database.letters.written(account_id),
        "kept_pages": ctx.beside.links,
        "drafts": ctx.drafts,
        "acts": [one for page in read_pages(own_acts) for one in page],
    }


def _can_delegate_office(person: Person, ctx: PageContext) -> bool:
    return any(one.role in STAND_IN_ROLES and not one.in_place_of for one in person.held(ctx.now))


@own_router.post("/account/acts/{name}")
async def do_own_act(name: str, ctx: SignedIn) -> Response:
    """Record the start or end of the user's own absence."""
    case, again = f"account:{ctx.actor.account_id}", partial(show_own_account, ctx)
    return await do_act(ctx, case, (EnterAbsence, EndAbsence), name, again, then="/account")


@own_router.post("/account/password")
@form_route(show_own_account, "/account?changed=yes")
async def change_own_password(ctx: SignedIn, form: Form) -> None:
    """Change the user's password, which ends their other sessions and revokes their tokens."""
    present, new_password = read_form_password(form, "secret"), _read_new_password(form)
    account = await run_in_threadpool(ctx.container.database.accounts.account, ctx.actor.account_id)
    try:
        await change_password(ctx.request, account, present, new_password, ctx.now)
    except SignInRefused:
        raise FormError("password_wrong", "secret") from None


@own_router.post("/account/sessions")
@form_route(show_own_account, "/account")
def end_sessions(ctx: SignedIn, form: Form) -> None:
    """End all of the user's sessions except the current one."""
    ctx.container.database.credentials.end_sessions(
        ctx.actor.account_id, read_session_secret(ctx.request)
    )


@own_router.post("/account/mail")
@form_route(show_own_account, "/account")
def choose_mail(ctx: SignedIn, form: Form) -> None:
    """Save the user's e-mail address and frequency per topic; no address turns e-mail off."""
    address = form.text("address")
    if address and not ADDRESS.fullmatch(address):
        raise FormError("address_unreadable", "address", given=address)
    rhythms = {one.value: form.one_of(one.value, Rhythm) for one in LetterTopic}
    wish = MailWish(ctx.actor.account_id, address, ctx.language, ctx.now, **rhythms)
    ctx.container.database.letters.choose(wish)


@own_router.post("/account/tokens/{token_id}/end")
@form_route(show_own_account, "/account")
def end_token(token_id: str, ctx: SignedIn, form: Form) -> None:
    """Revoke one of the user's API tokens."""
    ctx.container.database.credentials.revoke_token(ctx.actor.account_id, token_id)


@own_router.get("/join/{code}")
def show_join(code: str, ctx: AnyContext) -> Response:
    """Show the form on which the holder of an invitation link chooses a password."""
    account = ctx.container.database.credentials.account_of_link(code, ctx.now)
    return ctx.page("people/join.html", account=account, code=code)


@own_router.post("/join/{code}")
async def join_by_link(code: str, ctx: AnyContext) -> Response:
    """Set the password through an invitation link and sign the user in."""
    form = await read_posted_form(ctx.request)
    try:
        if is_cross_site_form(ctx):
            raise FormError("not_from_here")
        password, credentials = _read_new_password(form), ctx.container.database.credentials
        account = await run_in_threadpool(credentials.choose_password, code, password, ctx.now)
    except FormError as exc:
        wrong = FieldError(ctx.format_form_error(exc), exc.field)
    except (PasswordShort, PasswordKnown) as error:
        wrong = FieldError(ctx.refused(error), "password")
    else:
        return await run_in_threadpool(complete_sign_in, ctx, account, "/")
    ctx.refusal = Refusal(wrong.sentence, form, 422, faults=(wrong,))
    return await run_in_threadpool(show_join, code, ctx)


def _read_new_password(form: Form) -> str:
    password = read_form_password(form, "password")
    if form.fields.get("again") != password:
        raise FormError("password_differs", "again")
    return password
