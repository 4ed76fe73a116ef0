"""Building, parsing and submitting the form of an act.

The fields are derived from the act's request class. A page only says which acts it offers and adds
what depends on the case, such as the open holds to choose from.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, replace
from datetime import date, datetime
from decimal import Decimal
from enum import StrEnum
from functools import partial
from types import UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.concurrent_changes import skip_timer_entries
from api.pages.base.context import PageContext
from api.pages.base.form_handling import ShowPage, handle_submitted_form, store_files
from api.pages.base.formatting import Options
from api.pages.base.forms import (
    CHOICE_FIELD,
    AnyReceipt,
    Form,
    FormError,
    Review,
    parse_count,
    read_all,
)
from api.pages.base.reviews import check_reviewed
from api.web.middleware.body_limit import Endpoint, takes_files_with
from api.web.templating import case_address
from suyton.domain.authority import Actor, Role
from suyton.domain.ballot.ballot import Choice
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import AlreadyConsulted
from suyton.domain.exemplar.exemplar import Gain, MethodStep
from suyton.domain.exemplar.requests import ConfirmUptake
from suyton.domain.movement.movement import MovementHonour
from suyton.domain.names import has_visible_text
from suyton.domain.nomination.requests import Consult, ReturnForSupplement
from suyton.domain.openings import Opening
from suyton.domain.person import AdmitPerson, DismissPerson, RenamePerson, Successor
from suyton.domain.procedure import TAKING_BACK, UNDOING
from suyton.domain.request import Figure, Request, RequestT, kinds, list_input_fields, name_of
from suyton.domain.sitting.state import Guest
from suyton.domain.units.centre import FoundProvince
from suyton.domain.units.own_papers import OwnBasis

OpeningT = TypeVar("OpeningT", bound=Opening)

_CONFIRMING_THE_PAGE = frozenset({ConfirmUptake, DismissPerson})
"""Acts that skip the review page, because their own page shows what is being confirmed."""

Outlook = Sequence[tuple[str, str]]
"""The effects of an act as (label, value) pairs, shown before an irreversible act is recorded."""


@dataclass(frozen=True)
class Field:
    """A form field; `control` names a macro in `parts/acts.html`."""

    name: str
    control: str
    is_required: bool
    options: Options = ()
    default: Any = ""
    phrases: Sequence[str] = ()
    """The user's recent entries in this field, offered as suggestions."""
    barred: Sequence[str] = ()
    """Options that are shown but disabled."""
    takes_more: bool = False
    """Whether free text is accepted in addition to the options."""

    def said(self, form: Form) -> str:
        """Format the submitted value for display, using the labels of the options."""
        words = dict(self.options)
        if self.control == "day" and form.text(self.name):
            return f"{form.day(self.name):%d/%m/%Y}"
        return "; ".join(words.get(one, one) for one in form.many(self.name) if one)


@dataclass(frozen=True)
class FileField:
    """A file upload field; `have` names a file that is already stored."""

    kind: str
    needed: bool = False
    have: str = ""
    draft: str = ""
    """The URL of a draft that the service has generated, if any."""


@dataclass(frozen=True)
class ActForm:
    """The form of one act."""

    name: str
    fields: tuple[Field, ...]
    papers: Sequence[FileField] = ()
    lead: Sequence[str] = ()
    """Text shown above the fields."""
    is_grave: bool = False
    """Whether the act is irreversible, and so is reviewed before it is recorded."""
    reveals: bool = False
    """Whether the form first warns of what a vote count may reveal."""
    outlook: Outlook = ()
    onward: str = ""
    """The URL of the user's next case of the same kind, if this act completes their task."""

    @property
    def can_be_filled_in(self) -> bool:
        """Return whether every choice field has an option or accepts free text."""
        return all(
            one.options or one.takes_more or one.control not in {"choice", "ticks"}
            for one in self.fields
        )


@dataclass(frozen=True)
class Offer:
    """Options, defaults and text that a page adds to the form derived from a request class."""

    options: Mapping[str, Options] = field(default_factory=dict)
    defaults: Mapping[str, object] = field(default_factory=dict)
    required: Mapping[str, bool] = field(default_factory=dict)
    papers: Sequence[FileField] = ()
    lead: Sequence[str] = ()
    is_grave: bool = False
    reveals: bool = False
    outlook: Outlook = ()
    hidden: Collection[str] = ()
    """Fields that are not shown and submit their default."""
    phrases: Mapping[str, Sequence[str]] = field(default_factory=dict)
    barred: Mapping[str, Sequence[str]] = field(default_factory=dict)
    takes_more: Collection[str] = ()


EMPTY_OFFER = Offer()
Offers = dict[type[Request[Any]], Offer]
"""Offers by request class; a missing class gets the plain form."""


def offer_unit_choice(units: Options, field: str, **options: Options) -> Offer:
    """Offer a choice of units, or preselect and hide the field if there is only one."""
    if len(units) == 1:
        return Offer(options, defaults={field: units[0][0]}, hidden=[field])
    return Offer({**options, field: units})


def build_form(ctx: PageContext, kind: type[Request[Any]], offer: Offer = EMPTY_OFFER) -> ActForm:
    """Build the form of an act in the user's language."""
    optional = {one.name for one in fields(kind) if one.default is not MISSING}
    form_fields = [
        _build_field(ctx, name, hint, offer, is_required=name not in optional)
        for name, hint in list_input_fields(kind).items()
        if kinds(kind).get(name) not in {"files", "file"}
    ]
    # Free-text fields come last, because they comment on the choices.
    form_fields.sort(key=lambda one: one.control in _FREE_TEXT_CONTROLS)
    lead = (*_describe_undo(ctx, kind), *offer.lead)
    extra = offer.papers, lead, offer.is_grave, offer.reveals, offer.outlook
    return ActForm(name_of(kind), tuple(form_fields), *extra, _next_case_url(ctx, kind))


def _describe_undo(ctx: PageContext, kind: type[Request[Any]]) -> list[str]:
    """Say which act an undo on the page of a case would take back, and whose it is."""
    if kind.act not in TAKING_BACK or not ctx.case:
        return []
    last = ctx.container.database.watching.written_at({(ctx.case, ctx.seen)}).values()
    return [ctx.say("page.undoes", by=one.account_name, **ctx.entry_facts(one)) for one in last]


def list_recent_reasons(ctx: PageContext, kind: type[Request[Any]]) -> tuple[str, ...]:
    """Return the reasons that the user most recently gave for the same act."""
    tags = {row.tag for row in kind.procedure.transitions if row.act is kind.act}
    return ctx.container.database.personal.reasons_given(ctx.actor.account_id, tags)


def _next_case_url(ctx: PageContext, kind: type[Request[Any]]) -> str:
    """Return the URL of the user's next case, if the act is awaited or changes the stage."""
    moves = any(row.to for row in kind.procedure.transitions if row.act is kind.act)
    queue = ctx.queue(ctx.case, "" if moves else kind.act.value)
    return queue.after if queue else ""


def build_forms(
    ctx: PageContext, requests: Iterable[type[Request[Any]]], offers: Offers
) -> list[ActForm]:
    """Build the forms of these requests, omitting those with nothing to choose from."""
    forms = (build_form(ctx, one, offers.get(one, EMPTY_OFFER)) for one in requests)
    return [form for form in forms if form.can_be_filled_in]


def _build_field(
    ctx: PageContext, name: str, hint: Any, offer: Offer, *, is_required: bool
) -> Field:
    control, options, kind = "", offer.options.get(name, ()), _unwrap_hint(hint)
    if name in offer.hidden:
        control = "hidden"
    elif isinstance(kind, type) and issubclass(kind, StrEnum):
        control = "choice"
        options = options or [
            (one.value, ctx.term(_enum_wording_prefix(kind), one)) for one in kind
        ]
    elif kind is bool:
        control = "yes_no"
        options = options or [(one, ctx.say(f"page.{one}")) for one in ("yes", "no")]
    elif name in offer.options:
        is_several = get_origin(kind) is tuple or name in offer.takes_more
        control = "ticks" if is_several else "choice"
    elif get_origin(hint) is Annotated and kind is str:
        control = "reason" if hint.__metadata__[0] == "reason" else "area"
    default = offer.defaults.get(name, "")
    is_required = offer.required.get(name, is_required)
    if control == "choice" and not is_required and get_origin(hint) in {Union, UnionType}:
        options = [("", ""), *options]
    phrases, barred = offer.phrases.get(name, ()), offer.barred.get(name, ())
    shown = control or _CONTROLS[kind], is_required, options, default, phrases, barred
    return Field(name, *shown, takes_more=name in offer.takes_more)


_FREE_TEXT_CONTROLS = frozenset({"area", "reason", "lines"})
_CONTROLS: dict[Any, str] = {
    str: "text",
    date: "day",
    datetime: "moment",
    Decimal: "score",
    int: "whole",
    tuple[str, ...]: "lines",
    tuple[Guest, ...]: "lines",
}


def _enum_wording_prefix(kind: type[StrEnum]) -> str:
    """Return the wording prefix of an enum, such as `hold_cause` for `HoldCause`."""
    return "".join(f"_{char.lower()}" if char.isupper() else char for char in kind.__name__)[1:]


def _unwrap_hint(hint: Any) -> Any:
    """Strip `Annotated` and `None` from a type hint."""
    if get_origin(hint) is Annotated:
        return _unwrap_hint(get_args(hint)[0])
    if get_origin(hint) in {Union, UnionType}:
        return next(one for one in get_args(hint) if one is not type(None))
    return hint


def takes_papers_of(requests: Iterable[type[Request[Any]]]) -> Callable[[Endpoint], Endpoint]:
    """Return a route decorator that allows uploads for those acts that take files."""
    taking = (one for one in requests if {"file", "files"} & {*kinds(one).values()})
    return takes_files_with(frozenset(map(name_of, taking)))


def require_request(requests: Iterable[type[RequestT]], name: str) -> type[RequestT]:
    """Return the request class with this name, or raise `HTTPException` 404."""
    for one in requests:
        if name_of(one) == name:
            return one
    raise HTTPException(404)


async def do_act(
    ctx: PageContext,
    case: str,
    requests: Iterable[type[Request[Any]]],
    name: str,
    again: ShowPage,
    completed: Callable[[Request[Any]], Request[Any]] = lambda request: request,
    then: str = "",
) -> Response:
    """Submit the act `name` on the case `noun:id` from the posted form.

    Redirects to `then`, by default the page of the case. `completed` adds to the request what the
    form does not supply; `again` renders the page when the form has to be shown again.
    """
    kind = require_request(requests, name)

    async def submit(form: Form) -> AnyReceipt:
        papers = await store_files(ctx, form)
        parsed = read_act(form, kind, ctx.actor, papers).with_content_sum()
        request = await run_in_threadpool(completed, parsed)
        await check_reviewed(ctx, form, lambda: Review(_describe_act_effects(ctx, case, request)))
        is_strict = kind.act in UNDOING or kind in _CONFIRMING_THE_PAGE or form.is_confirmation
        seen = parse_count(form.text("seen")) if is_strict else None
        return await do_each(
            ctx, case.partition(":")[2], form.key, split_by_agency(form, request), seen
        )

    return await handle_submitted_form(ctx, submit, then=then or case_address(case), again=again)


def list_agencies(ctx: PageContext, but: str = "") -> Options:
    """List the agencies that have an officer with an account, except `but`."""
    others = {*ctx.names.units} - {but}
    served = ctx.container.database.accounts.staffed_scopes(Role.AGENCY_OFFICER, others, ctx.now)
    return [one for one in ctx.names.units.items() if one[0] in served]


def split_by_agency(form: Form, request: Request[Any]) -> tuple[Request[Any], ...]:
    """Split a consultation into one request per agency; wrap any other request unchanged."""
    if not isinstance(request, Consult):
        return (request,)
    named = (one.strip() for given in form.many("agency_id") for one in given.split(","))
    agencies = dict.fromkeys(filter(None, named))
    if not agencies:
        raise FormError("missing", "agency_id")
    return tuple(replace(request, agency_id=one, asked="") for one in agencies)


async def do_each(
    ctx: PageContext,
    case_id: str,
    key: str,
    requests: Sequence[Request[Any]],
    seen: int | None = None,
) -> AnyReceipt:
    """Submit several acts on one case in order and return the last receipt.

    An agency that was already consulted is skipped, unless all were. The first act is refused if
    the case has changed since revision `seen`.
    """
    receipts: list[AnyReceipt] = []
    chain = f"{requests[0].procedure.noun}:{case_id}"
    expected = await run_in_threadpool(find_expected_revision, ctx, chain, seen)
    for nth, request in enumerate(requests):
        try:
            done_as = f"{key}:{nth}" if nth else key
            guarded = replace(request, expected_revision=None if receipts else expected)
            receipts.append(await ctx.container.acts.do(case_id, done_as, guarded))
        except AlreadyConsulted:
            if nth == len(requests) - 1 and not receipts:
                raise
    return receipts[-1]


def find_expected_revision(ctx: PageContext, chain: str, seen: int | None) -> int | None:
    """Return the revision that a case should have if no person changed it since `seen`."""
    if seen is None:
        return None
    return skip_timer_entries(seen, ctx.container.database.watching.since(chain, seen))


def _describe_act_effects(ctx: PageContext, case: str, request: Request[Any]) -> Outlook:
    """Describe the stage after an act and who is notified; raise `DomainError` if not allowed."""
    noun, _, subject = case.partition(":")
    state = getattr(ctx.container.records, noun)(subject)
    stage = request.permit(state, ctx.now).transition.to
    ctx.seen = min(ctx.seen, state.revision)  # the review names the revision that it describes
    after = ctx.term("stage.office", stage or state.stage)
    rows = [(ctx.say("page.review.case"), ctx.case_title(case) or ctx.term("noun", noun))]
    rows.append((ctx.say("page.review.after"), after))
    if request.told:
        role = request.told[0]
        told = ctx.names.scope(role, request.scopes(state)[role])
        rows.append((ctx.say("page.review.told"), told))
    return rows


# --- parsing --------------------------------------------------------------------------------------


def read_act(
    form: Form, kind: type[RequestT], actor: Actor, papers: Sequence[DocumentReference] = ()
) -> RequestT:
    """Parse a form into an act's request, or raise `FormErrors`."""
    return kind(actor, **_read_fields(form, kind, papers, {}))


def read_opening(
    form: Form, kind: type[OpeningT], papers: Sequence[DocumentReference] = (), **known: object
) -> OpeningT:
    """Parse a form into a request that opens a case; the page supplies the fields in `known`."""
    return kind(**_read_fields(form, kind, papers, known))


def _read_fields(
    form: Form, kind: type, papers: Sequence[DocumentReference], known: Mapping[str, object]
) -> dict[str, Any]:
    handed_in = {"files": lambda: tuple(papers), "file": lambda: next(iter(papers), None)}
    optional = {one.name for one in fields(kind) if one.default is not MISSING}
    optional |= {
        blank
        for blank, instead in _OPTIONAL_IF_FILLED.get(kind, {}).items()
        if any(form.many(instead))
    }
    readers = {
        name: handed_in.get(kinds(kind).get(name, ""))
        or partial(_read_field, form, name, hint, is_required=name not in optional)
        for name, hint in list_input_fields(kind).items()
        if name not in known
    }
    for name, is_person in _NAMES.get(kind, {}).items():
        readers[name] = partial(form.name, name, is_person=is_person)
    return {**read_all(readers), **known}


_OPTIONAL_IF_FILLED: Mapping[type[Request[Any]], Mapping[str, str]] = {
    ReturnForSupplement: {"reason": "to_bring"}
}
"""Required fields that may be blank if another field, the value here, is filled in."""
_NAMES: Mapping[type[Request[Any]], Mapping[str, bool]] = {
    AdmitPerson: {"name": True},
    RenamePerson: {"name": True},
    FoundProvince: {
        **dict.fromkeys(("name", "standing_body_name", "council_name"), False),
        "keeper_name": True,
    },
}
"""The name fields of each request, and whether each is a person's name."""


def _read_field(form: Form, name: str, hint: Any, *, is_required: bool) -> Any:
    kind = _unwrap_hint(hint)
    if not has_visible_text(form.text(name)) and (chosen := form.text(f"{name}.phrase")):
        return chosen
    if kind is str and (ticked := [one for one in form.many(name) if has_visible_text(one)]):
        return ticked[0]
    if not has_visible_text(form.text(name)):
        if get_origin(hint) in {Union, UnionType}:
            return None
        if is_required and kind in _TYPED_IN:
            raise FormError("missing", name)
    if isinstance(kind, type) and issubclass(kind, StrEnum):
        return form.one_of(name, kind)
    if get_origin(kind) is Literal:
        return form.one_of(name, get_args(kind))
    if get_origin(kind) is tuple and _unwrap_hint(get_args(kind)[0]) is str:
        return tuple(
            line.strip() for one in form.many(name) for line in one.splitlines() if line.strip()
        )
    return _READERS.get(hint, _READERS[kind])(form, name)


def parse_guests(form: Form, name: str = "guests") -> tuple[Guest, ...]:
    """Parse guests, one per line, as `name, position`."""
    lines = (line.partition(",") for line in form.text(name).splitlines() if line.strip())
    return tuple(Guest(name.strip(), position.strip()) for name, _, position in lines)


def parse_own_bases(form: Form, name: str = "bases") -> tuple[OwnBasis, ...]:
    """Parse the rows of a province's own legal bases, skipping rows without text."""
    rows = form.rows(name, "text")
    return tuple(_basis(form, row) for row in rows if form.text(f"{row}.text"))


def _basis(form: Form, row: str) -> OwnBasis:
    if not form.text(f"{row}.valid_from"):
        raise FormError("basis_undated", f"{row}.valid_from")
    return OwnBasis(
        form.text(f"{row}.text"),
        form.day(f"{row}.valid_from"),
        form.optional_day(f"{row}.valid_to"),
        form.text(f"{row}.source"),
    )


def parse_successors(form: Form, _: str = "") -> tuple[Successor, ...]:
    """Parse the successor chosen for each office of a leaver, skipping blank ones."""
    chosen = form.starting("successor:")
    return tuple(
        Successor(office, account_id) for office, account_id in chosen.items() if account_id
    )


def parse_gains(form: Form, name: str) -> tuple[Gain, ...]:
    """Parse the rows of before-and-after measurements."""
    return tuple(
        Gain(
            form.needed(f"{row}.what"),
            form.figure(f"{row}.before"),
            form.figure(f"{row}.after"),
            form.text(f"{row}.measure"),
        )
        for row in form.rows(name, "what")
    )


def parse_method_steps(form: Form, name: str) -> tuple[MethodStep, ...]:
    """Parse the steps of a method; a step without days is open-ended."""
    return tuple(
        MethodStep(
            form.needed(f"{row}.what"), form.whole(f"{row}.days") if form.text(f"{row}.days") else 0
        )
        for row in form.rows(name, "what")
    )


def parse_movement_honours(form: Form, name: str) -> tuple[MovementHonour, ...]:
    """Parse the ticked units and the award chosen for each."""
    return tuple(MovementHonour(unit, form.needed(f"award:{unit}")) for unit in form.many(name))


def parse_vote_choices(form: Form, _: str = "") -> dict[str, Choice]:
    """Parse a ballot paper or written opinion into choices by nomination id.

    Raises `FormError` for an unknown choice.
    """
    try:
        return {name: Choice(choice) for name, choice in form.starting(CHOICE_FIELD).items()}
    except ValueError:
        raise FormError("choice_unreadable") from None


_TYPED_IN = frozenset({str, date, datetime, Decimal, int})
"""Types whose values are typed in rather than selected."""
_READERS: dict[Any, Callable[[Form, str], Any]] = {
    str: Form.text,
    bool: Form.is_yes,
    date: Form.day,
    datetime: Form.time,
    Decimal: Form.score,
    Figure: Form.figure,
    int: Form.whole,
    tuple[Gain, ...]: parse_gains,
    tuple[MethodStep, ...]: parse_method_steps,
    tuple[MovementHonour, ...]: parse_movement_honours,
    tuple[Guest, ...]: parse_guests,
    tuple[OwnBasis, ...]: parse_own_bases,
    tuple[Successor, ...]: parse_successors,
    Mapping[str, Choice]: parse_vote_choices,
}
