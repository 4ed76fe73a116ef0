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
from api.pages.accounts.sign_in import from_elsewhere, let_in
from api.pages.base.act_forms import Offer, Offers, build_form, build_forms, do_act, read_act
from api.pages.base.context import AnyDesk, Desk, SignedIn
from api.pages.base.form_handling import answer_form, answers_form
from api.pages.base.formatting import Options, in_alphabet
from api.pages.base.forms import (
    AnyReceipt,
    FieldFault,
    Form,
    FormFault,
    Refusal,
    Review,
    password_of,
    sent_form,
)
from api.pages.base.reviews import check_reviewed, is_repeated
from api.schemas.fields import SEARCH_LETTERS
from api.schemas.people import LinkShown
from api.services.papers.sources import as_file
from api.services.queries.history_search import says
from api.services.visibility import check_sight, check_staffed
from api.web.auth.identity import change_password, own_secret
from api.web.routing import page_router
from api.web.templating import case_address
from suyton.adapters.persistence.accounts import Link
from suyton.adapters.persistence.register_queries import HistoryFilter
from suyton.adapters.persistence.transactions import read_pages
from suyton.domain.alphabet import place_in_alphabet
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.errors import PasswordKnown, PasswordShort
from suyton.domain.letters import ADDRESS, LetterTopic, MailWish, Rhythm
from suyton.domain.person import (
    PASSED_ON,
    PROCEDURE,
    REQUESTS,
    SOLE,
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
    office_of,
    offices,
)
from suyton.domain.request import name_of

router = page_router("/people")

SOON = timedelta(days=30)
"""An appointment that ends within this time is flagged in the list."""


GivenT = TypeVar("GivenT", AdmitPerson, Appoint)


@dataclass(frozen=True)
class PersonLine:
    """A row of the staff list: a person with their current and future appointments."""

    person: Person
    offices: tuple[Appointment, ...]
    ends_at: datetime | None
    """When the first appointment ends, if that is within `SOON`."""

    @property
    def is_here(self) -> bool:
        return self.person.stage is PersonStage.AT_WORK


NARROWED: Mapping[str, Callable[[PersonLine], bool]] = {
    "": lambda line: line.is_here,
    "waiting": lambda line: line.is_here and not line.person.has_password,
    "ending": lambda line: line.ends_at is not None,
    "gone": lambda line: not line.is_here,
}
"""The filters of the staff list, by the value of the query parameter `only`."""


@router.get("")
def list_people(desk: SignedIn) -> Response:
    """List the province's staff, for users who work in its central offices."""
    province_id = desk.find_staffed_province()
    found = desk.parts.database.people.every(province_id)
    people = sorted(found, key=lambda one: place_in_alphabet(one.name, is_person=True))
    lines = [_line(one, desk.now) for one in people]
    only, q = desk.asked.get("only", ""), desk.asked.get("q", "")[:SEARCH_LETTERS]
    matching = filter(NARROWED.get(only, NARROWED[""]), lines)
    admits = desk.actor.holds(Role.ADMINISTRATOR, province_id, desk.now)
    waiting = [one.person.id for one in lines if NARROWED["waiting"](one)]
    links = desk.parts.database.accounts.links(waiting) if admits and only == "waiting" else {}
    return desk.page(
        "people/list.html",
        people=[one for one in matching if says(f"{one.person.name} {one.person.login}", q)],
        counts={name: sum(map(meant, lines)) for name, meant in NARROWED.items()},
        q=q,
        forms=[build_form(desk, AdmitPerson, _offer_offices(desk))] if admits else [],
        links={one: show_link(desk, link) for one, link in links.items()},
    )


def show_link(desk: Desk, link: Link) -> LinkShown:
    """Return an invitation link for display; its URL is blank until passkey confirmation."""
    shown = LinkShown.of(link, desk.parts.settings.public_url)
    return shown.model_copy(update={"address": ""}) if desk.actor.is_unproved else shown


def _line(person: Person, at: datetime) -> PersonLine:
    held = person.held(at)
    ends = [one.valid_to for one in held if one.valid_to and one.valid_to < at + SOON]
    return PersonLine(person, held, min(ends, default=None))


def list_offices(desk: Desk) -> list[Office]:
    """List the offices that can be assigned in the user's province, units sorted by name."""
    province = desk.names.provinces[desk.find_staffed_province()]
    units = in_alphabet(desk.names.to_choose(desk.parts.records.units_kept(province.id)))
    return list(offices(province, (one for one, _ in units if desk.names.is_active(one))))


def _offer_offices(desk: Desk) -> Offer:
    given = [(str(one), desk.office(one)) for one in list_offices(desk)]
    return Offer({"office": given}, hidden=["replaces"])


@router.post("/acts/admit_person")
@answers_form(list_people)
async def admit_person(desk: SignedIn, form: Form) -> AnyReceipt:
    """Create an account for a new person."""
    request = read_act(form, AdmitPerson, desk.actor)
    request = await _question_replacing(desk, form, request, request.login)
    return await desk.parts.acts.admit_person(desk.actor, form.key, request)


async def _question_replacing(desk: Desk, form: Form, request: GivenT, account_id: str) -> GivenT:
    """Ask the user to confirm whom an appointment to a single-holder office replaces.

    Raises `ConfirmationNeeded` until confirmed, then returns the request with `replaces` set.
    """
    if await run_in_threadpool(is_repeated, desk, form):
        return replace(request, replaces=form.text("replacing"))
    holder = await run_in_threadpool(_find_replaced, desk, request, account_id)
    if holder is None:
        return request
    role = desk.term("role", office_of(request.office).role)
    message = desk.say("page.people.replaced", role=role, day=request.begins_on)
    review = Review([(holder.name, message)], "people/replacing.html", holder.id)
    await check_reviewed(desk, form, lambda: review, is_required=True)
    return replace(request, replaces=holder.id)


def _find_replaced(desk: Desk, request: AdmitPerson | Appoint, account_id: str) -> Person | None:
    office, begins = office_of(request.office), midnight(request.begins_on)
    province_id = desk.find_staffed_province()
    people = desk.parts.database.people.every(province_id) if office.role in SOLE else ()
    holders = (one for one in people if any(map(office.is_of, one.held(begins))))
    return next((one for one in holders if one.id != account_id), None)


@router.get("/{account_id}")
def show_person(account_id: str, desk: SignedIn) -> Response:
    """Show a person's appointments, pending invitation link and audit log."""
    person, acts = _find_person(desk, account_id)
    held = person.held(desk.now)
    given = dict.fromkeys(Office(one.role, one.scope_id) for one in held)
    waiting = _waiting(desk, person)
    offers: Offers = {
        Appoint: _offer_offices(desk),
        Relieve: Offer({"office": [(str(one), desk.office(one)) for one in given]}, lead=waiting),
        EnterAbsence: Offer({"substitute": _colleagues(desk, person)}),
    }
    idle = set() if person.away(desk.now) else {PersonAct.COME_BACK}
    if person.stage is PersonStage.AT_WORK and person.closes_at is None:
        idle.add(PersonAct.READMIT)
    leaves, idle = PersonAct.DISMISS in acts, idle | {PersonAct.DISMISS}
    acts = tuple(one for one in acts if one not in idle)
    link = desk.parts.database.accounts.link(person.id) if acts else None
    return desk.page(
        "people/page.html",
        person=person,
        held=held,
        link=link and show_link(desk, link),
        is_own=person.id == desk.actor.account_id,
        leaves=leaves,
        forms=build_forms(desk, [one for one in REQUESTS if one.act in acts], offers),
        entries=desk.parts.records.chain(person.chain),
    )


def _find_person(desk: Desk, account_id: str) -> tuple[Person, tuple[PersonAct, ...]]:
    """Return a colleague and the acts that the user may do on that account (none on their own)."""
    person = desk.parts.database.people.person(account_id)
    check_staffed(desk.names.provinces.values(), desk.actor, person, desk.now)
    where = {Role.ADMINISTRATOR: person.province_id}
    acts = PROCEDURE.open_acts(person.stage, desk.actor, where, desk.now)
    return person, () if person.id == desk.actor.account_id else acts


def _waiting(desk: Desk, person: Person) -> tuple[str, ...]:
    """Describe the tasks assigned to this person by name, as a warning before they leave."""
    own = desk.parts.records.tasks(Actor(person.id, person.name), desk.now)
    acts = Counter(task.act for task in own)
    what = ", ".join(f"{desk.term('act', act)} ({count})" for act, count in acts.items())
    return (desk.say("page.people.waits", what=what),) if what else ()


def _colleagues(desk: Desk, absent: Person) -> Options:
    """List possible substitutes for an absent person, labelled with their offices.

    Users choose among those who work in the same place; an administrator may choose anyone.
    """
    where = {one.scope_id for one in absent.held(desk.now)}
    anyone = absent.id != desk.actor.account_id
    return [
        (one.id, desk.tell_apart(one))
        for one in desk.parts.database.people.every(absent.province_id)
        if one.may_stand_in_for(absent, desk.now) and one.id != desk.actor.account_id
        if anyone or where & {held.scope_id for held in one.held(desk.now)}
    ]


@router.get("/{account_id}/leaving")
def show_leaving(account_id: str, desk: SignedIn) -> Response:
    """Show a leaver's offices, the open tasks of each, and the possible successors."""
    person, acts = _find_person(desk, account_id)
    check_sight(PersonAct.DISMISS in acts, "account", account_id)
    held = [one for one in person.held(desk.now) if not one.in_place_of]
    waiting = desk.parts.records.tasks(desk.parts.database.accounts.actor(account_id), desk.now)
    own = {one.role: one for one in held}
    # Counts only: a task's title names a nominee, whom the administrator may not read.
    tasks: defaultdict[Appointment | None, Counter[str]] = defaultdict(Counter)
    for task in waiting:
        # A bloc leader's tasks belong to their appointment as unit officer.
        office = Office(task.role, task.scope_id)
        appointment = next(filter(office.is_of, held), own.get(Role.UNIT_OFFICER))
        tasks[appointment][task.act] += 1
    return desk.page(
        "people/leaving.html",
        waiting=_waiting(desk, person),
        person=person,
        held=[(Office(one.role, one.scope_id), tasks[one]) for one in held],
        colleagues=_colleagues(desk, person),
    )


@router.post("/{account_id}/acts/{name}")
async def do_person_act(account_id: str, name: str, desk: SignedIn) -> Response:
    """Submit an act on a person's account."""
    case, again = f"account:{account_id}", partial(show_person, account_id, desk)
    if name == name_of(DismissPerson):
        return await do_act(desk, case, REQUESTS, name, partial(show_leaving, account_id, desk))
    if name != name_of(Appoint):
        return await do_act(desk, case, REQUESTS, name, again)

    async def submit(form: Form) -> AnyReceipt:
        request = read_act(form, Appoint, desk.actor)
        request = await _question_replacing(desk, form, request, account_id)
        return await desk.parts.acts.do(account_id, form.key, request)

    return await answer_form(desk, submit, then=case_address(case), again=again)


# --- the user's own account -----------------------------------------------------------------------

own_router = page_router()


@own_router.get("/account")
def show_own_account(desk: SignedIn) -> Response:
    """Show the user's own appointments, sessions, tokens, passkeys and e-mail settings."""
    accounts, account_id = desk.parts.database.accounts, desk.actor.account_id
    person = desk.parts.database.people.person(account_id)
    own = [EndAbsence] if person.away(desk.now) else []
    offers: Offers = {EnterAbsence: Offer({"substitute": _colleagues(desk, person)})}
    return desk.page(
        "people/account.html",
        held=desk.appointments,
        sessions=accounts.sessions(
            account_id,
            own_secret(desk.request),
            desk.now,
            timedelta(minutes=desk.parts.settings.session_idle_minutes),
        ),
        tokens=accounts.tokens(account_id),
        away=person.away(desk.now),
        forms=build_forms(desk, [EnterAbsence, *own], offers) if _passes_on(person, desk) else [],
        keys=desk.parts.database.passkeys.of(account_id),
        wish=desk.parts.database.letters.wish(account_id),
        letter=next(iter(desk.parts.database.letters.written(account_id)), None),
        told=desk.worded("told", LetterTopic),
        rhythms=desk.worded("rhythm", Rhythm),
    )


@own_router.get("/account/data.json")
def download_own_data(desk: SignedIn) -> Response:
    """Export the user's personal data as JSON, including their audit log entries."""
    with desk.parts.exports.take():
        written = TypeAdapter(Any).dump_json(_read_own_data(desk), indent=2)
    return as_file(written, "application/json", f"{desk.actor.account_id}.json")


def _read_own_data(desk: Desk) -> dict[str, object]:
    database, account_id = desk.parts.database, desk.actor.account_id
    own_acts = partial(database.records.history, HistoryFilter(account_id=account_id))
    return {
        "person": database.people.person(account_id),
        "sessions": database.accounts.sessions(account_id, own_secret(desk.request), desk.now),
        "tokens": database.accounts.tokens(account_id),
        "passkeys": [
            (one.name, one.created_at, one.used_at) for one in database.passkeys.of(account_id)
        ],
        "letters_to": database.letters.wish(account_id),
        "letters": database.letters.written(account_id),
        "kept_pages": desk.beside.links,
        "drafts": desk.drafts,
        "acts": [one for page in read_pages(own_acts) for one in page],
    }


def _passes_on(person: Person, desk: Desk) -> bool:
    return any(one.role in PASSED_ON and not one.in_place_of for one in person.held(desk.now))


@own_router.post("/account/acts/{name}")
async def do_own_act(name: str, desk: SignedIn) -> Response:
    """Record the start or end of the user's own absence."""
    case, again = f"account:{desk.actor.account_id}", partial(show_own_account, desk)
    return await do_act(desk, case, (EnterAbsence, EndAbsence), name, again, then="/account")


@own_router.post("/account/password")
@answers_form(show_own_account, "/account?changed=yes")
async def change_own_password(desk: SignedIn, form: Form) -> None:
    """Change the user's password, which ends their other sessions and revokes their tokens."""
    present, new_password = password_of(form, "secret"), _typed_twice(form)
    account = await run_in_threadpool(desk.parts.database.accounts.account, desk.actor.account_id)
    try:
        await change_password(desk.request, account, present, new_password, desk.now)
    except SignInRefused:
        raise FormFault("password_wrong", "secret") from None


@own_router.post("/account/sessions")
@answers_form(show_own_account, "/account")
def end_sessions(desk: SignedIn, form: Form) -> None:
    """End all of the user's sessions except the current one."""
    desk.parts.database.accounts.end_sessions(desk.actor.account_id, own_secret(desk.request))


@own_router.post("/account/mail")
@answers_form(show_own_account, "/account")
def choose_mail(desk: SignedIn, form: Form) -> None:
    """Save the user's e-mail address and frequency per topic; no address turns e-mail off."""
    address = form.text("address")
    if address and not ADDRESS.fullmatch(address):
        raise FormFault("address_unreadable", "address", given=address)
    rhythms = {one.value: form.one_of(one.value, Rhythm) for one in LetterTopic}
    wish = MailWish(desk.actor.account_id, address, desk.language, desk.now, **rhythms)
    desk.parts.database.letters.choose(wish)


@own_router.post("/account/tokens/{token_id}/end")
@answers_form(show_own_account, "/account")
def end_token(token_id: str, desk: SignedIn, form: Form) -> None:
    """Revoke one of the user's API tokens."""
    desk.parts.database.accounts.revoke_token(desk.actor.account_id, token_id)


@own_router.get("/join/{code}")
def show_join(code: str, desk: AnyDesk) -> Response:
    """Show the form on which the holder of an invitation link chooses a password."""
    account = desk.parts.database.accounts.account_of_link(code, desk.now)
    return desk.page("people/join.html", account=account, code=code)


@own_router.post("/join/{code}")
async def join_by_link(code: str, desk: AnyDesk) -> Response:
    """Set the password through an invitation link and sign the user in."""
    form = await sent_form(desk.request)
    try:
        if from_elsewhere(desk):
            raise FormFault("not_from_here")
        password, accounts = _typed_twice(form), desk.parts.database.accounts
        account = await run_in_threadpool(accounts.choose_password, code, password, desk.now)
    except FormFault as fault:
        wrong = FieldFault(desk.say_fault(fault), fault.field)
    except (PasswordShort, PasswordKnown) as error:
        wrong = FieldFault(desk.refused(error), "password")
    else:
        return await run_in_threadpool(let_in, desk, account, "/")
    desk.refusal = Refusal(wrong.sentence, form, 422, faults=(wrong,))
    return await run_in_threadpool(show_join, code, desk)


def _typed_twice(form: Form) -> str:
    password = password_of(form, "password")
    if form.fields.get("again") != password:
        raise FormFault("password_differs", "again")
    return password
