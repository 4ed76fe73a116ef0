"""Pages for the records of units and people, and the what-if eligibility check."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, fields, replace
from datetime import date, datetime
from functools import partial
from typing import Any

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import Response

from api.errors import status_of
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.forms import AnyReceipt, Form, FormError, Refusal, find_choice, parse_year
from api.schemas.subject_records import fact_of
from api.services.acts.openings import derive_id_from_key
from api.services.queries.finding_text import format_used_fact
from api.services.visibility import note_reader, read_record_to_judge, stored_file, stored_record
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.authority import Actor, Role
from suyton.domain.errors import DomainError
from suyton.domain.names import slugify_name
from suyton.domain.nomination.explanation import Foresight, list_relevant_facts, preview_claim, with_hypothetical_facts
from suyton.domain.nomination.incidents import HoldCause
from suyton.domain.record import carrying
from suyton.domain.record.carrying import RecordAct, RecordStanding
from suyton.domain.record.eligibility import parse_would_change
from suyton.domain.record.keeping import PROCEDURE, YEARS, FactAct, FactStanding, Subject, YearAct, YearStanding, scopes
from suyton.domain.record.record import (
    DISCIPLINE_LEVELS,
    HOLD_CAUSES,
    INITIATIVE_SCOPES,
    Attestation,
    Claim,
    Discipline,
    Fact,
    FactKind,
    Honour,
    Initiative,
    MemberHonours,
    Rating,
    RatingLevel,
    RecordedHold,
    Share,
    SubjectRecord,
)
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import CommendationKind, Ratio, SubjectKind
from workflows.base.ids import update_id


@dataclass(frozen=True)
class FactField:
    """A field of a fact's form: its input control, and the vocabulary that labels its codes."""

    name: str
    control: str = "text"
    """``text``, ``number``, ``day``, ``code``, ``award`` or ``yes``."""
    vocabulary: str = ""
    codes: tuple[str, ...] = ()
    """The allowed codes; empty for all codes of the vocabulary."""
    required: bool = True


_YEAR = FactField("year", "number")
_AWARD = FactField("award_id", "award", "award")

FIELDS: Mapping[FactKind, tuple[FactField, ...]] = {
    FactKind.RATING: (_YEAR, FactField("level", "code", "rating_level", tuple(RatingLevel))),
    FactKind.HONOUR: (
        _YEAR,
        _AWARD,
        FactField("kind", "code", "commendation_kind"),
        FactField("achievement_name", required=False),
        FactField("decision_number", required=False),
    ),
    FactKind.INITIATIVE: (
        FactField("name"),
        FactField("scope", "code", "initiative_scope", INITIATIVE_SCOPES),
        FactField("recognised_on", "day"),
        FactField("decision_number", required=False),
    ),
    FactKind.DISCIPLINE: (
        FactField("level", "code", "discipline_level", DISCIPLINE_LEVELS),
        FactField("since", "day"),
        FactField("to", "day", required=False),
        FactField("of_member", "yes", required=False),
    ),
    FactKind.HOLD: (
        FactField("cause", "code", "hold_cause", HOLD_CAUSES),
        FactField("since", "day"),
        FactField("to", "day", required=False),
    ),
    FactKind.ATTESTATION: (
        _YEAR,
        FactField("what", "code", "attestation"),
        FactField("holds", "code", "page", ("yes", "no")),
    ),
    FactKind.SHARE: (_YEAR, FactField("what", "code", "counted_share"), FactField("value")),
    FactKind.MEMBER_HONOURS: (_YEAR, _AWARD, FactField("count", "number")),
}
"""The form of each kind of fact. A test checks that no kind is missing."""


def content_typed(kind: FactKind, typed: Mapping[str, str], unit_id: str) -> dict[str, Any]:
    """Convert form values into the API's format of a fact, omitting empty fields.

    An initiative's id derives from its name and unit: it counts once whoever its authors are, but
    two units may use the same name.
    """
    content: dict[str, Any] = {field.name: typed[field.name] for field in FIELDS[kind] if typed.get(field.name)}
    if kind is FactKind.INITIATIVE:
        content["id"] = slugify_name(f"{typed.get('name', '')} {unit_id}")
    if kind is FactKind.SHARE and "value" in content:
        above, _, below = content["value"].partition("/")
        content["value"] = {"numerator": above.strip(), "denominator": below.strip()}
    return content


def fact_words(ctx: PageContext, kind: FactKind, content: Fact) -> str:
    """Format a fact as text, without its year."""
    return "; ".join(_say_fact(ctx, kind, content))


def _say_fact(ctx: PageContext, kind: FactKind, content: Fact) -> Iterator[str]:
    form_fields = {field.name: field for field in FIELDS[kind]}
    for field in fields(content):
        value = getattr(content, field.name)
        form_field = form_fields.get(field.name)
        # False is shown only for fields that the form asks about; elsewhere it is the default.
        is_empty = value is None or value == "" or value == () or (value is False and form_field is None)
        if is_empty or field.name in {"id", "achievement_id", "year", "evidence", "nomination_id"}:
            continue
        words = _value(ctx, form_field.vocabulary if form_field else "", value)
        yield f"{ctx.term('fact_field', field.name)}: {words}"


def _value(ctx: PageContext, vocabulary: str, value: object) -> str:
    if isinstance(value, bool):
        return ctx.say("page.yes" if value else "page.no")
    if isinstance(value, date):
        return ctx.day(value)
    if isinstance(value, tuple):
        return ", ".join(str(one) for one in value)
    return ctx.term(vocabulary, value) if vocabulary else str(value)


YES, NO = "yes", "no"
MOST_INITIATIVES = 20
SUPPOSED = "supposed"
"""A placeholder for the evidence of a hypothetical fact."""


def read_facts(given: Mapping[str, str], subject: SubjectKind, claim: Claim) -> tuple[SubjectRecord, Claim]:
    """Build a hypothetical record and complete the claim from the what-if form.

    Raises FormError, naming the invalid field.
    """
    record = SubjectRecord("", subject, "", "")
    for name, value in given.items():
        try:
            if value:
                record = _suppose_fact(record, claim.year, name, value)
                claim = _complete_claim(claim, name, value)
        except (ValueError, KeyError, ZeroDivisionError):
            raise FormError("fact_unreadable", name=name, given=value) from None
    if given.get("complete") == YES:
        years = {year for name in given for part in name.split(":") if (year := parse_year(part))}
        record = replace(record, known_years=frozenset({claim.year, *years}))
    return record, claim


def _suppose_fact(record: SubjectRecord, claimed: int, name: str, value: str) -> SubjectRecord:
    """Return the record with one field's fact added; ``claimed`` is the year of the claim."""
    head, parts = parse_would_change(name)
    first, last = date(claimed, 1, 1), date(claimed, 12, 31)
    match head:
        case "rating":
            rating = Rating(int(parts["year"]), RatingLevel(value))
            return replace(record, ratings=(*record.ratings, rating))
        case "honour" if _yes(value):
            honour = Honour(parts["what"], int(parts["year"]))
            return replace(record, honours=(*record.honours, honour))
        case "attestation":  # its evidence is assumed to exist
            attested = Attestation(int(parts["year"]), parts["what"], _yes(value), SUPPOSED)
            return replace(record, attestations=(*record.attestations, attested))
        case "initiative":  # a number of initiatives of one scope, recognised in the claimed year
            numbers = range(1, _count_initiatives(value) + 1)
            found = (Initiative(f"{parts['what']}-{n}", "", parts["what"], last) for n in numbers)
            return replace(record, initiatives=(*record.initiatives, *found))
        case "share":
            some, _, all_ = value.partition("/")
            share = Share(int(parts["year"]), parts["what"], Ratio(int(some), int(all_)))
            return replace(record, shares=(*record.shares, share))
        case "member_honours":
            members = MemberHonours(int(parts["year"]), parts["what"], int(value))
            return replace(record, member_honours=(*record.member_honours, members))
        case "known_year" if _yes(value):  # asked when the year must be free of discipline
            return replace(record, known_years=record.known_years | {int(parts["year"])})
        case "hold":  # a matter under way all through the year
            hold = RecordedHold(HoldCause(value).value, first)
            return replace(record, holds=(*record.holds, hold))
        case "discipline":  # a measure in force all through the year
            measure = Discipline(value, first, last)
            return replace(record, disciplines=(*record.disciplines, measure))
    return record


def _complete_claim(claim: Claim, name: str, value: str) -> Claim:
    """Return the claim with one field's value applied."""
    match parse_would_change(name)[0]:
        case "scores":
            return replace(claim, leads_bloc=_yes(value))
        case "movement_years":
            return replace(claim, movement_years=int(value))
    return claim


def _count_initiatives(value: str) -> int:
    if not 0 <= int(value) <= MOST_INITIATIVES:
        raise ValueError(value)
    return int(value)


def _yes(value: str) -> bool:
    if value not in {YES, NO}:
        raise ValueError(value)
    return value == YES


what_if_router = page_router("/what-if")

CALENDAR_YEARS = range(1900, 9001)


@dataclass(frozen=True)
class WhatIfTrial:
    """The state of a what-if check: the input so far, and the result."""

    rule: AwardRule | None = None
    claim: Claim | None = None
    asked: tuple[str, ...] = ()
    found: Foresight | None = None


@what_if_router.get("")
def show_what_if(ctx: SignedIn) -> Response:
    """Show the what-if check: choose award and subject, enter the facts, get the verdict."""
    given = {name: value.strip() for name, value in ctx.asked.items()}
    tried = WhatIfTrial()
    try:
        tried = _try_claim(ctx, given)
    except FormError as exc:
        sentence = ctx.say(f"fault.{exc.code}", **_name_field(ctx, exc))
        ctx.refusal = _refuse_trial(ctx, sentence, 422)
        tried = _try_claim(ctx, given, without_facts=True)
    except DomainError as error:
        ctx.refusal = _refuse_trial(ctx, ctx.refused(error), status_of(error))
    return ctx.page(
        "record/what_if.html",
        given=given,
        tried=tried,
        kinds=list(CommendationKind),
        subjects=list(SubjectKind),
        levels=list(RatingLevel),
        records=_subjects(ctx, given.get("subject_id", "")),
        change=parse_would_change,
        used_said=partial(format_used_fact, ctx.container.wording, ctx.language),
        year=given.get("year") or str(ctx.year),
    )


def _try_claim(ctx: PageContext, given: dict[str, str], *, without_facts: bool = False) -> WhatIfTrial:
    if not given.get("award_id"):
        return WhatIfTrial()
    kind = find_choice(CommendationKind, given.get("kind")) or CommendationKind.MERIT
    records, subject_id = ctx.container.database.subject_records, given.get("subject_id", "")
    stored = stored_record(records, subject_id, ctx.visibility) if subject_id else None
    chosen = find_choice(SubjectKind, given.get("subject_kind")) or SubjectKind.COLLECTIVE
    subject = stored.kind if stored else chosen
    year = _year(ctx, given, without_facts)
    rulebook = ctx.rules.for_case(kind, year, ctx.today)
    rule = rulebook.award(given["award_id"])
    claim = Claim(
        award_id=rule.id,
        year=year,
        kind=kind,
        ground_id=given.get("ground_id", ""),
        achievement_id=given.get("achievement_id", ""),
    )
    asked = list_relevant_facts(claim, subject, rulebook)
    if without_facts or "judge" not in given:
        return WhatIfTrial(rule, claim, asked)
    facts = {name: given.get(name, "") for name in (*asked, "hold", "discipline", "complete")}
    record, whole = read_facts(facts, subject, claim)
    if stored:
        read = read_record_to_judge(ctx.container.database, subject_id, ctx.visibility, ctx.actor, ctx.now)
        record = with_hypothetical_facts(read, record)
    return WhatIfTrial(rule, claim, asked, preview_claim(record, whole, rulebook, ctx.now))


def _subjects(ctx: PageContext, chosen: str) -> list[tuple[str, str]]:
    """List the subjects whose record the user may start from: their units', and ``chosen``."""
    records = ctx.container.database.subject_records
    units = sorted(ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now))
    found = {one.id: one.name for unit in units for one in records.subjects_of(unit)}
    if chosen and chosen not in found:
        found[chosen] = stored_record(records, chosen, ctx.visibility).name
    return list(found.items())


def _year(ctx: PageContext, given: dict[str, str], without_facts: bool) -> int:
    """Parse the year. If it is invalid raise FormError, or with ``without_facts`` use the default."""
    text = given.get("year", "")
    if parse_year(text) in CALENDAR_YEARS:
        return parse_year(text)
    if without_facts:
        return ctx.year
    raise FormError("year_unreadable", given=text)


def _name_field(ctx: PageContext, fault: FormError) -> dict[str, str]:
    """Return the error's facts, with the field's name replaced by its label."""
    if "name" not in fault.facts:
        return fault.facts
    head, parts = parse_would_change(fault.facts["name"])
    named = ctx.say("page.what_if.hold") if head == "hold" else ctx.say(f"change.{head}", **parts)
    return {**fault.facts, "name": named}


def _refuse_trial(ctx: PageContext, sentence: str, status: int) -> Refusal:
    return Refusal(sentence, Form(FormData(dict(ctx.asked))), status)


router = page_router("/subjects")


@router.get("/{subject_id}")
def show_subject(subject_id: str, ctx: SignedIn) -> Response:
    """Show a subject's record, latest year first."""
    records = ctx.container.database.subject_records
    file = stored_file(records, subject_id, ctx.visibility)
    subject = file.subject
    note_reader(ctx.container.database, file, ctx.actor, ctx.now)
    waiting = [one for one in file.facts if one.standing is FactStanding.DECLARED]
    return ctx.page(
        "record/page.html",
        subject=subject,
        facts=[one for one in file.facts if one.standing is not FactStanding.DECLARED],
        waiting=waiting,
        closed=[one.year for one in file.closed_years],
        others=[one for one in records.subjects_of(subject.unit_id) if one.id != subject.id],
        may=partial(_may, ctx, subject),
        may_close=_may_close(ctx, subject),
        may_carry=_may_carry(ctx, subject),
        units=[one for one in ctx.unit_choices if one[0] != subject.unit_id and ctx.names.is_active(one[0])],
        earlier=records.subject(subject.earlier_id) if subject.earlier_id else None,
        fields=FIELDS,
        words=partial(fact_words, ctx),
        entries=ctx.container.records.chain(subject.chain),
        readers=ctx.container.database.personal.list_record_readers(subject_id),
    )


def _may(ctx: PageContext, subject: Subject, act: str, standing: FactStanding) -> bool:
    """Return whether the user may perform this act on a fact of this standing."""
    open_acts = PROCEDURE.open_acts(standing, ctx.actor, scopes(subject), ctx.now)
    return FactAct(act) in open_acts


def _may_close(ctx: PageContext, subject: Subject) -> bool:
    open_acts = YEARS.open_acts(YearStanding.OPEN, ctx.actor, scopes(subject), ctx.now)
    return YearAct.CLOSE in open_acts


def _may_carry(ctx: PageContext, subject: Subject) -> bool:
    """Return whether the user may move the record to another unit. A unit's own cannot move."""
    open_acts = carrying.PROCEDURE.open_acts(RecordStanding.ALONE, ctx.actor, scopes(subject), ctx.now)
    return subject.id != subject.unit_id and RecordAct.CARRY in open_acts


@router.post("/{subject_id}/facts")
@takes_files
@form_route(show_subject, "/subjects/{subject_id}")
async def declare_fact(subject_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Declare a fact with its evidence, as the unit or the standing body."""
    kind = form.one_of("fact_kind", FactKind)
    of_unit = await run_in_threadpool(ctx.container.database.subject_records.subject, subject_id)
    typed = content_typed(kind, form.starting("fact:"), of_unit.unit_id)
    content = fact_of(kind, typed)
    papers = await store_files(ctx, form)
    await run_in_threadpool(ctx.container.file_access.check_named, ctx.actor, papers)
    actor, done_as, at = _done_by(ctx, form)
    fact = derive_id_from_key(done_as, "f"), content, next(iter(papers), None)
    declare = ctx.container.database.subject_records.declare
    return await run_in_threadpool(declare, subject_id, *fact, actor, done_as, at)


@router.post("/{subject_id}/facts/{fact_id}/confirm")
@form_route(show_subject, "/subjects/{subject_id}")
def confirm_fact(subject_id: str, fact_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Confirm a fact, as the standing body."""
    return ctx.container.database.subject_records.confirm(subject_id, fact_id, *_done_by(ctx, form))


@router.post("/{subject_id}/facts/{fact_id}/strike")
@form_route(show_subject, "/subjects/{subject_id}")
def strike_fact(subject_id: str, fact_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Strike a fact, as the standing body."""
    return ctx.container.database.subject_records.strike(subject_id, fact_id, form.text("reason"), *_done_by(ctx, form))


@router.post("/{subject_id}/closed-years")
@form_route(show_subject, "/subjects/{subject_id}")
def close_year(subject_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Close a year of the record, as the standing body."""
    return ctx.container.database.subject_records.close_year(subject_id, form.whole("year"), *_done_by(ctx, form))


@router.post("/{subject_id}/unit")
@form_route(show_subject)
def carry_record(subject_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Carry the record over to the person's new unit, as the standing body."""
    return ctx.container.database.subject_records.carry(subject_id, form.needed("unit_id"), *_done_by(ctx, form))


@router.post("/{subject_id}/parting")
@form_route(show_subject, "/subjects/{subject_id}")
def part_records(subject_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Separate the records of two different people, as the standing body."""
    return ctx.container.database.subject_records.part(subject_id, form.text("reason"), *_done_by(ctx, form))


def _done_by(ctx: PageContext, form: Form) -> tuple[Actor, str, datetime]:
    """Return the actor, the idempotency key and the time of the act."""
    return ctx.actor, update_id(ctx.actor.account_id, form.key), ctx.now
