"""Pages that show and compare rule packs, and let a province set its own rules."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import groupby

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.act_forms import Offer, build_form, read_act, require_request
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form
from api.pages.base.formatting import Options
from api.pages.base.forms import AnyReceipt, Form, Review
from api.pages.base.reviews import check_reviewed
from api.schemas.answers import AwardShown
from api.web.routing import page_router
from suyton.adapters.rules.own import (
    SETTABLE,
    Settable,
    Shape,
    awards_with,
    list_valid_routes,
    papers,
    path_of,
    settable,
    state_own,
    suppose_rule,
    write_as_typed,
)
from suyton.domain.authority import Role
from suyton.domain.calendar import is_working_day
from suyton.domain.request import name_of
from suyton.domain.rules.edition import Edition, Origin, Stated, differences, find_edition_in_force
from suyton.domain.rules.own import WAGE
from suyton.domain.units.centre import (
    ON_RULES,
    OnOwnRules,
    SetDay,
    SetRule,
    TakeBackDay,
    TakeBackRule,
)

router = page_router("/rules")

LATEST = 5
"""How many recent changes to the province's own rules the overview lists."""


@router.get("")
def list_packs(ctx: SignedIn) -> Response:
    """List the rule packs with their dates and verification status, and the province's own rules."""
    own = ctx.container.database.rulebooks.own(ctx.province_id)
    entries = ctx.container.records.chain(f"province:{ctx.province_id}") if own.edition else ()
    return ctx.page(
        "rules/list.html",
        editions=ctx.rules.editions(),
        today=ctx.today,
        own=[(one, state_own(one)) for one in own.rules],
        left_out={one: ctx.refused(why) for one, why in ctx.rules.left_out(ctx.today).items()},
        by_file=[one for one in _current_edition(ctx).provisions if one.origin is Origin.FILE],
        days=own.days,
        changes=[one.entry for one in entries if one.entry.facts.get("edition")][-LATEST:],
        day_form=build_form(ctx, SetDay, Offer(is_grave=True)) if _may_set_rules(ctx) else None,
    )


def _current_edition(ctx: PageContext) -> Edition:
    """Return the edition that applies to a case opened today."""
    return find_edition_in_force(ctx.rules.editions(), ctx.today)


def _by_path(ctx: PageContext, edition: Edition) -> dict[str, Stated]:
    """Index the provisions by path, with today's base wage also under ``WAGE``."""
    found = {one.path: one for one in edition.provisions}
    days = [path for path in found if WAGE < path <= f"{WAGE}.{ctx.today}"]
    return found | ({WAGE: found[max(days)]} if days else {})


def _may_set_rules(ctx: PageContext) -> bool:
    """Return whether the user may set rules for the province."""
    return ctx.actor.holds(Role.ADMINISTRATOR, ctx.province_id, ctx.now)


@router.get("/diff")
def show_pack_diff(ctx: SignedIn, a: str = "", b: str = "") -> Response:
    """Show the differences between two editions, by default the last two."""
    every = ctx.rules.editions()
    read_edition = partial(ctx.container.rulebooks.read, ctx.province_id)
    before, _ = read_edition(a or every[max(0, len(every) - 2)].id)
    after, _ = read_edition(b or every[-1].id)
    earlier = (one for one in (before, after) if one.id not in {it.id for it in every})
    return ctx.page(
        "rules/diff.html",
        packs=[
            *((one.id, ctx.pack_said("title", one)) for one in every),
            *(
                (one.id, ctx.say("page.rulebook.earlier", title=ctx.pack_said("title", one)))
                for one in earlier
            ),
        ],
        before=before,
        after=after,
        found=differences(before, after),
    )


# --- the province's own rules ---


@router.get("/own")
def list_settable_rules(ctx: SignedIn) -> Response:
    """List the rules that the province may set, with their current values."""
    _require_rule_permission(ctx)
    today = _current_edition(ctx)
    now = _by_path(ctx, today)
    offered = (
        one
        for one in SETTABLE.values()
        if (not one.is_of_awards or awards_with(one, today.award_ids, now))
        and (one.rule in now or one.rule.replace("_working_days", "_days") not in now)
    )
    groups = groupby(offered, lambda one: one.group)
    return ctx.page(
        "rules/choice.html",
        groups=[
            (name, [(one.rule, now.get(path_of(one.rule))) for one in rules])
            for name, rules in groups
        ],
    )


@router.get("/own/{rule}")
def show_rule_form(rule: str, ctx: SignedIn, award_id: str = "") -> Response:
    """Show the form for one rule, beside its current value."""
    _require_rule_permission(ctx)
    known, today = settable(rule), _current_edition(ctx)
    by_path = _by_path(ctx, today)
    awards = awards_with(known, today.award_ids, by_path) if known.is_of_awards else ("",)
    if not awards:
        raise HTTPException(404)
    if award_id not in awards and not (known.is_for_all and not award_id):
        award_id = awards[0]
    by_award = {
        one: by_path.get(path_of(rule, one)) or by_path.get(path_of(rule)) for one in awards
    }
    now = by_award.get(award_id, by_path.get(path_of(rule)))
    # The next base wage stands beside the present one, and does not replace it.
    chosen = write_as_typed(known, now) if now and rule != WAGE else ()
    if known.shape is Shape.WAY:
        chosen = ("\n".join(chosen),)
    if ctx.refusal:
        chosen = tuple("\n".join(one.splitlines()) for one in ctx.sent.many("value"))
    return ctx.page(
        "rules/setting.html",
        known=known,
        award_id=award_id,
        held=list(_group_equal_rules(by_award)),
        options=_options(ctx, known, award_id, today),
        chosen=chosen,
        form=build_form(ctx, SetRule),
    )


def _require_rule_permission(ctx: PageContext) -> None:
    if not _may_set_rules(ctx):
        raise HTTPException(404)


@dataclass(frozen=True)
class RuleToday:
    """A rule's current value, shared by these awards or independent of any award."""

    stated: Stated | None
    award_ids: tuple[str, ...]


def _group_equal_rules(by_award: Mapping[str, Stated | None]) -> Iterator[RuleToday]:
    """Group the awards that have the same value from the same source."""
    groups: dict[object, list[str]] = {}
    for award_id, one in by_award.items():
        groups.setdefault(one and (one.code, one.facts, one.source), []).append(award_id)
    for award_ids in groups.values():
        yield RuleToday(by_award[award_ids[0]], tuple(award_ids))


def _options(ctx: PageContext, known: Settable, award_id: str, today: Edition) -> Options:
    """List a rule's choices, each worded as the provision that it would produce."""
    if known.shape is Shape.MANY:
        if known.rule.startswith("general."):
            return ctx.worded("award", today.award_ids)
        vocabulary = "role" if known.options else "paper"
        return ctx.worded(vocabulary, known.options or papers(today.provisions))
    rows: Iterable[tuple[str, ...]] = ((one,) for one in known.options)
    if known.shape is Shape.WAY:
        decided_by = next(one for one in today.of_award(award_id) if one.rest == "decided_by")
        rows = list_valid_routes(known.rule, dict(decided_by.facts)["value"])
    return [("\n".join(row), ctx.said(suppose_rule(known.rule, award_id, row))) for row in rows]


@router.post("/acts/{name}")
async def do_rule_act(name: str, ctx: SignedIn) -> Response:
    """Review, and on confirmation record, a change to the province's own rules."""
    kind = require_request(ON_RULES, name)
    province_id = await run_in_threadpool(lambda: ctx.province_id)

    def describe(request: OnOwnRules) -> Review:
        found = differences(*ctx.container.acts.province.preview_rule_change(province_id, request))
        return Review(_describe_change(ctx, request), "rules/change.html", found)

    async def doing(form: Form) -> AnyReceipt:
        request = read_act(form, kind, ctx.actor)
        await check_reviewed(ctx, form, partial(describe, request))
        return await ctx.container.acts.do(province_id, form.key, request)

    def again() -> Response:
        if ctx.refusal and (review := ctx.refusal.review) and review.said:
            is_wage = any(one.path.startswith(WAGE) for one in review.details)
            follows = ctx.say("page.own_rules.wage_follows") if is_wage else ""
            return ctx.page(review.page, found=review.details, follows=follows)
        if kind is SetRule:
            return show_rule_form(ctx.given("rule"), ctx, ctx.given("award_id"))
        return list_packs(ctx)

    return await handle_submitted_form(ctx, doing, then="/rules", again=again)


def _describe_change(ctx: PageContext, request: OnOwnRules) -> Sequence[tuple[str, str]]:
    """List the review rows that describe the request itself, not its effect on the rules."""
    match request:
        case SetRule() | TakeBackRule():
            found = [(ctx.say("page.own_rules.rule"), ctx.rule_name(request.rule))]
            if request.award_id:
                found.append((ctx.say("page.award"), ctx.term("award", request.award_id)))
        case SetDay() | TakeBackDay():
            found = [(ctx.say("page.own_rules.day"), ctx.say("page.own_rules.on", day=request.day))]
            if isinstance(request, SetDay):
                is_worked = is_working_day(request.day, ctx.rules.packs()[-1])
                names = [f"page.own_rules.{one}" for one in ("off", "worked")]
                found += [
                    (ctx.say("page.own_rules.before"), ctx.say(names[is_worked])),
                    (ctx.say("page.own_rules.after"), ctx.say(names[request.is_worked])),
                ]
    if isinstance(request, SetRule | SetDay):
        checked = "confirmed" if request.is_checked else "unconfirmed"
        source = f"{request.source} ({ctx.term('provision.source', checked)})"
        found.append((ctx.field(name_of(type(request)), "source"), source))
    return found


# --- one pack ------------------------------------------------------------------------------------


@router.get("/{edition}")
def show_pack(edition: str, ctx: SignedIn) -> Response:
    """Show a rule pack: its awards and its general provisions."""
    found, _ = ctx.container.rulebooks.read(ctx.province_id, edition)
    return ctx.page("rules/pack.html", edition=found)


@router.get("/{edition}/awards/{award_id}")
def show_award_rules(edition: str, award_id: str, ctx: SignedIn) -> Response:
    """Show an award's rules: subjects, grounds, route, deciding authority and prize."""
    found, rulebook = ctx.container.rulebooks.read(ctx.province_id, edition)
    provided = AwardShown.of(found, rulebook, award_id, ctx.today)
    return ctx.page("rules/award.html", edition=found, provided=provided, today=ctx.today)
