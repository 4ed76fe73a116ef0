"""Pages to create a province, follow its setup checklist, and assign council posts."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any
from urllib.parse import quote

from starlette.responses import Response

from api.pages.admin.certificates import holders_of
from api.pages.base.act_forms import Offer, build_form, build_forms, do_act, read_act
from api.pages.base.case_page import Tab
from api.pages.base.context import Desk, SignedIn
from api.pages.base.form_handling import answers_form
from api.pages.base.formatting import in_alphabet
from api.pages.base.forms import AnyReceipt, Form
from api.pages.rounds.blocs import year_to_plan
from api.services.visibility import check_centre, check_sight
from api.web.routing import page_router
from suyton.adapters.persistence.register_queries import HistoryFilter
from suyton.domain.authority import Role
from suyton.domain.decision.certificates import BoundCertificate
from suyton.domain.decision.decision import format_number
from suyton.domain.decision.signing_mode import SigningMode
from suyton.domain.errors import Unknown
from suyton.domain.person import Office, Person
from suyton.domain.round.bloc_round import round_id
from suyton.domain.units.centre import (
    KEYED,
    NEEDED,
    PROCEDURE,
    CentreAct,
    CentreStage,
    DemandKeys,
    FoundProvince,
    SeatCouncil,
    scopes,
)
from suyton.domain.units.organisation import Province
from suyton.domain.units.own_papers import OwnOffice

router = page_router("/provinces")

ACTS = (SeatCouncil, DemandKeys)
SIGNED, ISSUED = "signer:decision:signed", "clerk:decision:issued"
"""The audit log tags which show that a signer's certificate, or the seal, has been used."""


# --- creating the province ---


def beginning(desk: Desk) -> Response:
    """Render the form that creates the province, the first user's home page until then."""
    return desk.page("province/begin.html", form=build_form(desk, FoundProvince))


@router.post("/acts/found_province")
@answers_form(beginning, "/tasks")
async def found_first_province(desk: SignedIn, form: Form) -> AnyReceipt:
    """Create the first province, with the user as its administrator."""
    wanted = read_act(form, FoundProvince, desk.actor)
    return await desk.parts.acts.found_province(desk.actor, form.key, wanted)


# --- the setup checklist ---


@dataclass(frozen=True)
class SetupPart:
    """One item of the setup checklist, with the URL where it is done."""

    name: str
    is_done: bool
    said: str
    address: str
    held: tuple[tuple[Role, str], ...] = ()
    """The required offices, each with the names of its holders."""


def set_up(desk: Desk) -> Response:
    """Render the administrator's home: the checklist of what a first round needs."""
    province_id = desk.find_staffed_province()
    province = desk.names.provinces[province_id]
    parts = list(_parts(desk, province, desk.parts.database.people.every(province_id)))
    done = sum(one.is_done for one in parts)
    todos = desk.parts.records.todos(desk.actor, desk.now)
    return desk.page("province/set_up.html", province=province, parts=parts, done=done, todos=todos)


def _parts(desk: Desk, province: Province, people: Iterable[Person]) -> Iterator[SetupPart]:
    """Yield the checklist items with their current status."""
    say, records, year = desk.say, desk.parts.records, year_to_plan(desk)
    yield SetupPart("province", True, province.standing_body_name, f"/provinces/{province.id}")

    units = {one for one in records.units_of([province.id]) if desk.names.is_active(one)}
    text = say("page.set_up.units", count=len(units)) if units else say("page.set_up.no_units")
    yield SetupPart("units", bool(units), text, "/units")

    blocs = {one.id for one in records.blocs() if one.province_id == province.id}
    planned = {one.bloc_id for one in desk.parts.database.units.bloc_years() if one.year >= year}
    text = say("page.set_up.blocs", count=len(blocs)) if blocs else say("page.set_up.no_blocs")
    if idle := blocs - planned:
        named = _some(desk, map(desk.names.bloc, idle))
        text += " " + say("page.set_up.idle", names=named, year=year)
    yield SetupPart("blocs", bool(blocs) and not idle, text, "/blocs")

    yield _offices(desk, province, units, people)
    yield _chair(desk, province)
    if assigned := _assignments(desk, province):
        yield assigned
    if blocs:
        yield _rounds(desk, blocs, people)

    yield from _signing(desk, province)

    yield from _papers(desk, province)

    yield _rules(desk, province)


def _signing(desk: Desk, province: Province) -> Iterator[SetupPart]:
    """Yield the items on signing; only digital signing needs authorities and certificates."""
    say, policy = desk.say, desk.parts.papers.office_of.own(province.id).signing
    is_chosen = policy.chosen_at is not None
    text = desk.term("signing_mode", policy.mode) if is_chosen else say("page.set_up.no_mode")
    yield SetupPart("signing_mode", is_chosen, text, f"/provinces/{province.id}/signing")
    if policy.mode is SigningMode.PAPER:
        return

    yield _authorities(desk, province)

    bound = desk.parts.database.certificates.all_bound(province.id)
    live = [one.certificate for one in bound if one.is_live(desk.now)]
    barred = len(live) - sum(map(desk.parts.condition.is_accepted, live))
    text = say("page.set_up.signatures", count=len(live))
    if barred:
        text += " " + say("page.set_up.untrusted", count=barred)
    holders = holders_of(desk, province.id)
    untried = [
        holders[one.holder]
        for one in bound
        if one.is_live(desk.now) and one.holder in holders and not _is_tried(desk, one)
    ]
    if untried:
        text += " " + say("page.set_up.untried", names=_few(desk, untried))
    is_done = len(live) > 1 and not barred and not untried
    yield SetupPart("signatures", is_done, text, "/certificates")


def _is_tried(desk: Desk, bound: BoundCertificate) -> bool:
    """Return whether the certificate has signed a test page or a decision."""
    signed = HistoryFilter(
        account_id="" if bound.is_seal else bound.holder,
        tag=ISSUED if bound.is_seal else SIGNED,
        since=bound.bound_at,
    )
    return bound.tried_at is not None or bool(desk.parts.records.history(signed, "", 1).items)


def _authorities(desk: Desk, province: Province) -> SetupPart:
    """Build the item on trusted authorities, which warns of those about to expire."""
    trusted = desk.parts.condition.authorities()
    lapsing = ", ".join(dict.fromkeys(one.name for one in trusted if one.lapses_by(desk.now)))
    text = desk.say("page.set_up.authorities", count=len(trusted))
    if lapsing:
        text = desk.say("page.set_up.lapsing", names=lapsing)
    elif not trusted:
        text = desk.say("page.set_up.no_authorities")
    here = f"/provinces/{province.id}/authorities"
    return SetupPart("authorities", bool(trusted) and not lapsing, text, here)


def _rules(desk: Desk, province: Province) -> SetupPart:
    """Build the item on the province's own rules, undone if State rules override any."""
    own = desk.parts.database.rulebooks.own(province.id)
    if left_out := desk.rules.left_out(desk.today):
        text = desk.say("page.set_up.rules_left_out", count=len(left_out))
    elif own.rules or own.days:
        text = desk.say("page.set_up.set_rules", rules=len(own.rules), days=len(own.days))
    else:
        by_file = bool(desk.parts.settings.province_overlay)
        text = desk.say("page.set_up.own_rules" if by_file else "page.set_up.common_rules")
    return SetupPart("rules", not left_out, text, "/rules#own")


def _papers(desk: Desk, province: Province) -> Iterator[SetupPart]:
    """Yield the items on letterhead details, Word templates and decision numbers."""
    say, here, centres = desk.say, f"/provinces/{province.id}", desk.parts.database.centres
    _, own = centres.heading(province.id)
    has_file = desk.parts.papers.office_of.has_file(province.id)
    text = say("page.set_up.from_file" if has_file else "page.set_up.no_office")
    is_entered = own is not None and own.office != OwnOffice()
    if is_entered:
        text = say("page.set_up.office")
    yield SetupPart("office", has_file or is_entered, text, f"{here}/office")

    count = len(own.templates) if own else 0
    text = say("page.set_up.templates", count=count) if count else say("page.set_up.no_templates")
    yield SetupPart("templates", True, text, f"{here}/templates")

    symbol = desk.parts.papers.office_of(province.id).symbols[0]
    following = centres.next_numbers(province.id, desk.register_year, [symbol])[symbol]
    is_begun = centres.has_numbers(province.id)
    text = say("page.set_up.numbers", next=format_number(following, symbol))
    if not is_begun:
        text += " " + say("page.set_up.no_numbers")
    yield SetupPart("numbers", is_begun, text, f"{here}/numbers")


def _rounds(desk: Desk, bloc_ids: set[str], people: Iterable[Person]) -> SetupPart:
    """Build the item on rounds, which names who must open the next one.

    It links to that person's page, which has their invitation link if they have yet to sign in.
    """
    led = {
        (one.year, one.bloc_id): one.leader_unit_id
        for one in desk.parts.database.units.bloc_years()
        if one.year in desk.years and one.bloc_id in bloc_ids
    }
    begun = desk.parts.records.rounds_by_id(round_id(bloc, year) for year, bloc in led)
    idle = sorted(one for one in led if round_id(one[1], one[0]) not in begun)
    if not idle:
        counted = Counter(one.year for one in begun.values())
        year = max(counted, default=desk.year)
        text = desk.say("page.set_up.begun", count=counted[year], year=year)
        return SetupPart("rounds", bool(begun), text, "/blocs")
    (year, bloc), leader = idle[0], Office(Role.UNIT_OFFICER, led[idle[0]])
    who = next((one for one in people if any(map(leader.is_of, one.held(desk.now)))), None)
    name = who.name if who else desk.names.unit(leader.scope_id)
    text = desk.say("page.set_up.begins", name=name, bloc=desk.names.bloc(bloc), year=year)
    if len(idle) > 1:
        text += " " + desk.say("page.set_up.others_begin", count=len(idle) - 1)
    return SetupPart("rounds", False, text, f"/people/{who.id}" if who else f"/blocs/{bloc}")


def _offices(
    desk: Desk, province: Province, units: set[str], people: Iterable[Person]
) -> SetupPart:
    """Build the item on who holds the required offices, and which units have no officer."""
    names: dict[tuple[Role, str], list[str]] = defaultdict(list)
    for person in people:
        for one in person.held(desk.now):
            if one.is_live(desk.now):
                names[one.role, one.scope_id].append(person.name)
    held = {
        role: [name for scope in province.centre for name in names[role, scope]] for role in NEEDED
    }
    unstaffed = [desk.names.unit(one) for one in units if not names[Role.UNIT_OFFICER, one]]
    text = desk.say("page.set_up.alone", names=_some(desk, unstaffed)) if unstaffed else ""
    listed = tuple((role, _few(desk, every)) for role, every in held.items())
    return SetupPart("people", all(held.values()) and not unstaffed, text, "/people", listed)


def _chair(desk: Desk, province: Province) -> SetupPart:
    """Build the item on the council's chair, without whom nobody leads its sittings."""
    seats = desk.parts.database.accounts.council(province.council_id, desk.now).seats
    chair = next((one.name for one in seats if one.post == "chair"), "")
    text = chair or desk.say("page.set_up.no_chair")
    return SetupPart("council", bool(chair), text, f"/provinces/{province.id}")


def _assignments(desk: Desk, province: Province) -> SetupPart | None:
    """Build the item on the vice-chairmen's assignments to sign; None if there are no
    vice-chairmen.
    """
    accounts = desk.parts.database.accounts
    signing = {one.signer_id for one in accounts.assignments(province.id) if one.is_live(desk.now)}
    vices = accounts.holders({Role.VICE_CHAIRMAN}, province.id, desk.now)
    barred = [account.name for account, _ in vices if account.id not in signing]
    if not vices:
        return None
    text = desk.say("page.set_up.assigned", count=len(vices))
    if barred:
        text = desk.say("page.set_up.unassigned", names=_few(desk, barred))
    return SetupPart("assignments", not barred, text, "/people")


def _some(desk: Desk, names: Iterable[str]) -> str:
    """Join up to three unit or bloc names, followed by the number of the rest."""
    known = [name for _, name in in_alphabet((name, name) for name in names)]
    more = desk.say("page.left_open", count=len(known) - 3) if len(known) > 3 else ""
    return ", ".join(filter(None, (*known[:3], more)))


def _few(desk: Desk, names: list[str]) -> str:
    """Join up to three names; of more, give the first and the number of the others."""
    if len(names) > 3:
        return desk.say("page.set_up.many", first=names[0], others=len(names) - 1)
    return ", ".join(names)


# --- the province's page ---


@router.get("/{province_id}")
def show_province(province_id: str, desk: SignedIn) -> Response:
    """Show the province's central bodies and the members of its council."""
    check_own(desk, province_id)
    province = desk.names.provinces[province_id]
    council = desk.parts.database.accounts.council(province.council_id, desk.now)
    members = [(seat.account_id, seat.name) for seat in council.seats]
    posts = {
        post: [one.account_id for one in council.seats if one.post == post]
        for post in ("chair", "vice_chair")
    }
    offer = Offer(
        {"chair": members, "vice_chairs": members, "committee": members},
        {
            "founding_decision": council.founding_decision,
            "chair": next(iter(posts["chair"]), ""),
            "vice_chairs": posts["vice_chair"],
            "committee": [one.account_id for one in council.seats if one.on_committee],
        },
    )
    keys = Offer({"keyed_roles": desk.worded("role", KEYED)}, {"keyed_roles": province.keyed_roles})
    acts = open_acts(desk, province_id)
    offered = [one for one in ACTS if one.act in acts]
    return show_part(
        desk,
        province_id,
        "council",
        council=council,
        forms=build_forms(desk, offered, {SeatCouncil: offer, DemandKeys: keys}),
        entries=desk.parts.records.chain(f"province:{province_id}"),
    )


def check_own(desk: Desk, province_id: str) -> None:
    """Raise Unknown unless the user holds an office in this province's central bodies."""
    check_centre(desk.names.provinces.values(), desk.actor, province_id, desk.now)


def check_archive(desk: Desk, province_id: str) -> None:
    """Raise Unknown unless the user may read every dossier of this province.

    Administrators may not. Those who carry on the work of a merged province may.
    """
    known = province_id in desk.names.provinces
    check_sight(known and desk.sight.has_all_of(province_id), "province", province_id)


def open_acts(desk: Desk, province_id: str) -> tuple[CentreAct, ...]:
    """List the acts that the user may perform on the province."""
    return PROCEDURE.open_acts(CentreStage.STANDING, desk.actor, scopes(province_id), desk.now)


def show_part(desk: Desk, province_id: str, part: str, **facts: Any) -> Response:
    """Render one tab of the province's page. Raises Unknown if the user may not open it."""
    whole, parts = f"/provinces/{quote(province_id)}", dict[str, str]()
    with suppress(Unknown):
        check_own(desk, province_id)
        parts = {"council": whole}
        parts |= {
            one: f"{whole}/{one}"
            for one in ("office", "templates", "print", "numbers", "signing", "authorities")
        }
    with suppress(Unknown):
        check_archive(desk, province_id)
        parts["archive"] = f"{whole}/archive"
    check_sight(part in parts, "province", province_id)
    return desk.page(
        f"province/{part}.html",
        province=desk.names.provinces[province_id],
        here=parts[part],
        tabs=[Tab(address, desk.term("province_part", one)) for one, address in parts.items()],
        **facts,
    )


@router.post("/{province_id}/acts/{name}")
async def do_province_act(province_id: str, name: str, desk: SignedIn) -> Response:
    """Handle a form submitted from the province's page."""
    again = partial(show_province, province_id, desk)
    return await do_act(desk, f"province:{province_id}", ACTS, name, again)
