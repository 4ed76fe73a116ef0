"""Pages to create a province, follow its setup checklist, and assign council posts."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any
from urllib.parse import quote

from starlette.responses import Response

from api.pages.admin.certificates import list_certificate_holders
from api.pages.base.act_forms import Offer, build_form, build_forms, do_act, read_act
from api.pages.base.case_page import Tab
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.formatting import sort_options_by_name
from api.pages.base.forms import AnyReceipt, Form
from api.pages.rounds.blocs import year_to_plan
from api.services.visibility import check_centre, check_visible
from api.web.routing import page_router
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.domain.authority import Role
from suyton.domain.decision.certificates import BoundCertificate
from suyton.domain.decision.decision import format_number
from suyton.domain.decision.signing_mode import SigningMode
from suyton.domain.errors import Unknown
from suyton.domain.person import Office, Person
from suyton.domain.round.bloc_round import round_id
from suyton.domain.units.centre import (
    NEEDED,
    PASSKEY_ROLES,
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


def render_province_creation(ctx: PageContext) -> Response:
    """Render the form that creates the province, the first user's home page until then."""
    return ctx.page("province/begin.html", form=build_form(ctx, FoundProvince))


@router.post("/acts/found_province")
@form_route(render_province_creation, "/tasks")
async def found_first_province(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Create the first province, with the user as its administrator."""
    wanted = read_act(form, FoundProvince, ctx.actor)
    return await ctx.container.acts.province.create_province(ctx.actor, form.key, wanted)


# --- the setup checklist ---


@dataclass(frozen=True)
class SetupChecklistItem:
    """One item of the setup checklist, with the URL where it is done."""

    name: str
    is_done: bool
    said: str
    address: str
    held: tuple[tuple[Role, str], ...] = ()
    """The required offices, each with the names of its holders."""


def set_up(ctx: PageContext) -> Response:
    """Render the administrator's home: the checklist of what a first round needs."""
    province_id = ctx.find_staffed_province()
    province = ctx.names.provinces[province_id]
    parts = list(_list_setup_items(ctx, province, ctx.container.database.people.every(province_id)))
    done = sum(one.is_done for one in parts)
    todos = ctx.container.records.todos(ctx.actor, ctx.now)
    return ctx.page("province/set_up.html", province=province, parts=parts, done=done, todos=todos)


def _list_setup_items(
    ctx: PageContext, province: Province, people: Iterable[Person]
) -> Iterator[SetupChecklistItem]:
    """Yield the checklist items with their current status."""
    say, records, year = ctx.say, ctx.container.records, year_to_plan(ctx)
    yield SetupChecklistItem(
        "province", True, province.standing_body_name, f"/provinces/{province.id}"
    )

    units = {one for one in records.units_of([province.id]) if ctx.names.is_active(one)}
    text = say("page.set_up.units", count=len(units)) if units else say("page.set_up.no_units")
    yield SetupChecklistItem("units", bool(units), text, "/units")

    blocs = {one.id for one in records.blocs() if one.province_id == province.id}
    planned = {one.bloc_id for one in ctx.container.database.units.bloc_years() if one.year >= year}
    text = say("page.set_up.blocs", count=len(blocs)) if blocs else say("page.set_up.no_blocs")
    if idle := blocs - planned:
        named = _abbreviate_unit_names(ctx, map(ctx.names.bloc, idle))
        text += " " + say("page.set_up.idle", names=named, year=year)
    yield SetupChecklistItem("blocs", bool(blocs) and not idle, text, "/blocs")

    yield _offices(ctx, province, units, people)
    yield _chair(ctx, province)
    if assigned := _assignments(ctx, province):
        yield assigned
    if blocs:
        yield _rounds(ctx, blocs, people)

    yield from _signing(ctx, province)

    yield from _papers(ctx, province)

    yield _rules(ctx, province)


def _signing(ctx: PageContext, province: Province) -> Iterator[SetupChecklistItem]:
    """Yield the items on signing; only digital signing needs authorities and certificates."""
    say, policy = ctx.say, ctx.container.papers.office_of.own(province.id).signing
    is_chosen = policy.chosen_at is not None
    text = ctx.term("signing_mode", policy.mode) if is_chosen else say("page.set_up.no_mode")
    yield SetupChecklistItem("signing_mode", is_chosen, text, f"/provinces/{province.id}/signing")
    if policy.mode is SigningMode.PAPER:
        return

    yield _authorities(ctx, province)

    bound = ctx.container.database.certificates.all_bound(province.id)
    live = [one.certificate for one in bound if one.is_live(ctx.now)]
    barred = len(live) - sum(map(ctx.container.health.is_accepted, live))
    text = say("page.set_up.signatures", count=len(live))
    if barred:
        text += " " + say("page.set_up.untrusted", count=barred)
    holders = list_certificate_holders(ctx, province.id)
    untried = [
        holders[one.holder]
        for one in bound
        if one.is_live(ctx.now) and one.holder in holders and not _is_tried(ctx, one)
    ]
    if untried:
        text += " " + say("page.set_up.untried", names=_abbreviate_holder_names(ctx, untried))
    is_done = len(live) > 1 and not barred and not untried
    yield SetupChecklistItem("signatures", is_done, text, "/certificates")


def _is_tried(ctx: PageContext, bound: BoundCertificate) -> bool:
    """Return whether the certificate has signed a test page or a decision."""
    signed = HistoryFilter(
        account_id="" if bound.is_seal else bound.holder,
        tag=ISSUED if bound.is_seal else SIGNED,
        since=bound.bound_at,
    )
    return bound.tried_at is not None or bool(ctx.container.records.history(signed, "", 1).items)


def _authorities(ctx: PageContext, province: Province) -> SetupChecklistItem:
    """Build the item on trusted authorities, which warns of those about to expire."""
    trusted = ctx.container.health.authorities()
    lapsing = ", ".join(dict.fromkeys(one.name for one in trusted if one.lapses_by(ctx.now)))
    text = ctx.say("page.set_up.authorities", count=len(trusted))
    if lapsing:
        text = ctx.say("page.set_up.lapsing", names=lapsing)
    elif not trusted:
        text = ctx.say("page.set_up.no_authorities")
    here = f"/provinces/{province.id}/authorities"
    return SetupChecklistItem("authorities", bool(trusted) and not lapsing, text, here)


def _rules(ctx: PageContext, province: Province) -> SetupChecklistItem:
    """Build the item on the province's own rules, undone if State rules override any."""
    own = ctx.container.database.rulebooks.own(province.id)
    if left_out := ctx.rules.left_out(ctx.today):
        text = ctx.say("page.set_up.rules_left_out", count=len(left_out))
    elif own.rules or own.days:
        text = ctx.say("page.set_up.set_rules", rules=len(own.rules), days=len(own.days))
    else:
        by_file = bool(ctx.container.settings.province_overlay)
        text = ctx.say("page.set_up.own_rules" if by_file else "page.set_up.common_rules")
    return SetupChecklistItem("rules", not left_out, text, "/rules#own")


def _papers(ctx: PageContext, province: Province) -> Iterator[SetupChecklistItem]:
    """Yield the items on letterhead details, Word templates and decision numbers."""
    say, here, centres = ctx.say, f"/provinces/{province.id}", ctx.container.database.centres
    _, own = centres.heading(province.id)
    has_file = ctx.container.papers.office_of.has_file(province.id)
    text = say("page.set_up.from_file" if has_file else "page.set_up.no_office")
    is_entered = own is not None and own.office != OwnOffice()
    if is_entered:
        text = say("page.set_up.office")
    yield SetupChecklistItem("office", has_file or is_entered, text, f"{here}/office")

    count = len(own.templates) if own else 0
    text = say("page.set_up.templates", count=count) if count else say("page.set_up.no_templates")
    yield SetupChecklistItem("templates", True, text, f"{here}/templates")

    symbol = ctx.container.papers.office_of(province.id).symbols[0]
    following = centres.next_numbers(province.id, ctx.register_year, [symbol])[symbol]
    is_begun = centres.has_numbers(province.id)
    text = say("page.set_up.numbers", next=format_number(following, symbol))
    if not is_begun:
        text += " " + say("page.set_up.no_numbers")
    yield SetupChecklistItem("numbers", is_begun, text, f"{here}/numbers")


def _rounds(ctx: PageContext, bloc_ids: set[str], people: Iterable[Person]) -> SetupChecklistItem:
    """Build the item on rounds, which names who must open the next one.

    It links to that person's page, which has their invitation link if they have yet to sign in.
    """
    led = {
        (one.year, one.bloc_id): one.leader_unit_id
        for one in ctx.container.database.units.bloc_years()
        if one.year in ctx.years and one.bloc_id in bloc_ids
    }
    begun = ctx.container.records.rounds_by_id(round_id(bloc, year) for year, bloc in led)
    idle = sorted(one for one in led if round_id(one[1], one[0]) not in begun)
    if not idle:
        counted = Counter(one.year for one in begun.values())
        year = max(counted, default=ctx.year)
        text = ctx.say("page.set_up.begun", count=counted[year], year=year)
        return SetupChecklistItem("rounds", bool(begun), text, "/blocs")
    (year, bloc), leader = idle[0], Office(Role.UNIT_OFFICER, led[idle[0]])
    who = next((one for one in people if any(map(leader.matches, one.held(ctx.now)))), None)
    name = who.name if who else ctx.names.unit(leader.scope_id)
    text = ctx.say("page.set_up.begins", name=name, bloc=ctx.names.bloc(bloc), year=year)
    if len(idle) > 1:
        text += " " + ctx.say("page.set_up.others_begin", count=len(idle) - 1)
    return SetupChecklistItem(
        "rounds", False, text, f"/people/{who.id}" if who else f"/blocs/{bloc}"
    )


def _offices(
    ctx: PageContext, province: Province, units: set[str], people: Iterable[Person]
) -> SetupChecklistItem:
    """Build the item on who holds the required offices, and which units have no officer."""
    names: dict[tuple[Role, str], list[str]] = defaultdict(list)
    for person in people:
        for one in person.held(ctx.now):
            if one.is_live(ctx.now):
                names[one.role, one.scope_id].append(person.name)
    held = {
        role: [name for scope in province.centre for name in names[role, scope]] for role in NEEDED
    }
    unstaffed = [ctx.names.unit(one) for one in units if not names[Role.UNIT_OFFICER, one]]
    text = (
        ctx.say("page.set_up.alone", names=_abbreviate_unit_names(ctx, unstaffed))
        if unstaffed
        else ""
    )
    listed = tuple((role, _abbreviate_holder_names(ctx, every)) for role, every in held.items())
    return SetupChecklistItem(
        "people", all(held.values()) and not unstaffed, text, "/people", listed
    )


def _chair(ctx: PageContext, province: Province) -> SetupChecklistItem:
    """Build the item on the council's chair, without whom nobody leads its sittings."""
    seats = ctx.container.database.accounts.council(province.council_id, ctx.now).seats
    chair = next((one.name for one in seats if one.post == "chair"), "")
    text = chair or ctx.say("page.set_up.no_chair")
    return SetupChecklistItem("council", bool(chair), text, f"/provinces/{province.id}")


def _assignments(ctx: PageContext, province: Province) -> SetupChecklistItem | None:
    """Build the item on the vice-chairmen's assignments to sign; None if there are no
    vice-chairmen.
    """
    accounts = ctx.container.database.accounts
    signing = {one.signer_id for one in accounts.assignments(province.id) if one.is_live(ctx.now)}
    vices = accounts.holders({Role.VICE_CHAIRMAN}, province.id, ctx.now)
    barred = [account.name for account, _ in vices if account.id not in signing]
    if not vices:
        return None
    text = ctx.say("page.set_up.assigned", count=len(vices))
    if barred:
        text = ctx.say("page.set_up.unassigned", names=_abbreviate_holder_names(ctx, barred))
    return SetupChecklistItem("assignments", not barred, text, "/people")


def _abbreviate_unit_names(ctx: PageContext, names: Iterable[str]) -> str:
    """Join up to three unit or bloc names, followed by the number of the rest."""
    known = [name for _, name in sort_options_by_name((name, name) for name in names)]
    more = ctx.say("page.left_open", count=len(known) - 3) if len(known) > 3 else ""
    return ", ".join(filter(None, (*known[:3], more)))


def _abbreviate_holder_names(ctx: PageContext, names: list[str]) -> str:
    """Join up to three names; of more, give the first and the number of the others."""
    if len(names) > 3:
        return ctx.say("page.set_up.many", first=names[0], others=len(names) - 1)
    return ", ".join(names)


# --- the province's page ---


@router.get("/{province_id}")
def show_province(province_id: str, ctx: SignedIn) -> Response:
    """Show the province's central bodies and the members of its council."""
    check_province_staff(ctx, province_id)
    province = ctx.names.provinces[province_id]
    council = ctx.container.database.accounts.council(province.council_id, ctx.now)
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
    keys = Offer(
        {"keyed_roles": ctx.worded("role", PASSKEY_ROLES)}, {"keyed_roles": province.keyed_roles}
    )
    acts = open_acts(ctx, province_id)
    offered = [one for one in ACTS if one.act in acts]
    return render_province_tab(
        ctx,
        province_id,
        "council",
        council=council,
        forms=build_forms(ctx, offered, {SeatCouncil: offer, DemandKeys: keys}),
        entries=ctx.container.records.chain(f"province:{province_id}"),
    )


def check_province_staff(ctx: PageContext, province_id: str) -> None:
    """Raise Unknown unless the user holds an office in this province's central bodies."""
    check_centre(ctx.names.provinces.values(), ctx.actor, province_id, ctx.now)


def check_archive(ctx: PageContext, province_id: str) -> None:
    """Raise Unknown unless the user may read every dossier of this province.

    Administrators may not. Those who carry on the work of a merged province may.
    """
    known = province_id in ctx.names.provinces
    check_visible(known and ctx.visibility.has_all_of(province_id), "province", province_id)


def open_acts(ctx: PageContext, province_id: str) -> tuple[CentreAct, ...]:
    """List the acts that the user may perform on the province."""
    return PROCEDURE.open_acts(CentreStage.STANDING, ctx.actor, scopes(province_id), ctx.now)


def render_province_tab(ctx: PageContext, province_id: str, part: str, **facts: Any) -> Response:
    """Render one tab of the province's page. Raises Unknown if the user may not open it."""
    whole, parts = f"/provinces/{quote(province_id)}", dict[str, str]()
    with suppress(Unknown):
        check_province_staff(ctx, province_id)
        parts = {"council": whole}
        parts |= {
            one: f"{whole}/{one}"
            for one in ("office", "templates", "print", "numbers", "signing", "authorities")
        }
    with suppress(Unknown):
        check_archive(ctx, province_id)
        parts["archive"] = f"{whole}/archive"
    check_visible(part in parts, "province", province_id)
    return ctx.page(
        f"province/{part}.html",
        province=ctx.names.provinces[province_id],
        here=parts[part],
        tabs=[Tab(address, ctx.term("province_part", one)) for one, address in parts.items()],
        **facts,
    )


@router.post("/{province_id}/acts/{name}")
async def do_province_act(province_id: str, name: str, ctx: SignedIn) -> Response:
    """Handle a form submitted from the province's page."""
    again = partial(show_province, province_id, ctx)
    return await do_act(ctx, f"province:{province_id}", ACTS, name, again)
