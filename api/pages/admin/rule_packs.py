"""Pages that show and compare rule packs."""

from collections.abc import Collection, Iterable
from functools import partial

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.act_forms import FormOptions, build_act_form
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.schemas.rule_packs import AwardShown
from api.web.route_classes import SnapshotRoute
from suyton.adapters.rules.province_rules import describe_own_rule
from suyton.adapters.rules.rule_packs import load_legal_procedures
from suyton.domain.audit import SealedEntry
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.leniency import list_leniencies
from suyton.domain.rules.pack_display import Edition, Origin, Stated, find_edition_in_force, list_edition_differences
from suyton.domain.units.province_rule_requests import SetDay

router = APIRouter(prefix="/rules", route_class=SnapshotRoute)

RECENT_CHANGES_SHOWN = 5


@router.get("")
def list_rule_packs(ctx: SignedIn) -> Response:
    province_rules = ctx.container.database.rulebooks.get_province_rules(ctx.province_id)
    has_ever_set_rules = bool(province_rules.edition)
    recent_changes = _list_recent_rule_changes(ctx) if has_ever_set_rules else []
    edition = get_current_rule_pack_edition(ctx)
    _, rulebook = ctx.container.rulebooks.read(ctx.province_id, edition.id)

    editions = ctx.rules_in_force.list_editions()
    rejected_rules = ctx.rules_in_force.list_rejected_rules(ctx.today)
    conflicts = ctx.rules_in_force.list_conflicts(ctx.today, list_province_bloc_ids(ctx))
    return ctx.render_page(
        "rules/list.html",
        current_edition=edition,
        own_awards=[award for award in rulebook.awards if award.is_own],
        entered_awards_by_id={award.id: award for award in province_rules.awards},
        editions=editions,
        today=ctx.today,
        rules_with_provisions=[(rule, describe_own_rule(rule)) for rule in province_rules.rules],
        errors_by_rule={rule: ctx.format_domain_error(error) for rule, error in rejected_rules.items()},
        conflict_messages=list(map(ctx.format_domain_error, conflicts)),
        leniencies=list_leniencies([rulebook], load_legal_procedures()),
        provisions_set_by_file=_list_provisions_set_by_file(edition),
        calendar_days=province_rules.days,
        calendar_years=ctx.rules_in_force.get_last_calendar_years(),
        change_entries=recent_changes,
        may_set_rules=may_set_rules(ctx),
        day_form=build_act_form(ctx, SetDay, FormOptions(is_irreversible=True)) if may_set_rules(ctx) else None,
    )


def _list_recent_rule_changes(ctx: PageContext) -> list[SealedEntry]:
    sealed_entries = ctx.container.case_queries.list_chain_entries(f"province:{ctx.province_id}")
    changes = [sealed_entry for sealed_entry in sealed_entries if sealed_entry.entry.facts.get("edition")]
    return changes[-RECENT_CHANGES_SHOWN:]


def _list_provisions_set_by_file(edition: Edition) -> list[Stated]:
    return [
        provision
        for provision in edition.provisions
        if provision.origin is Origin.FILE and provision.award_id not in edition.own_award_ids
    ]


def get_current_rule_pack_edition(ctx: PageContext) -> Edition:
    return find_edition_in_force(ctx.rules_in_force.list_editions(), ctx.today)


def list_province_bloc_ids(ctx: PageContext) -> Collection[str]:
    return ctx.container.case_queries.list_administered_blocs(ctx.province_id)


def may_set_rules(ctx: PageContext) -> bool:
    return ctx.actor.holds(Role.ADMINISTRATOR, ctx.province_id, ctx.now)


@router.get("/diff")
def show_pack_diff(ctx: SignedIn, a: str = "", b: str = "") -> Response:
    editions = ctx.rules_in_force.list_editions()
    read_edition = partial(ctx.container.rulebooks.read, ctx.province_id)
    edition_before, _ = read_edition(a or editions[max(0, len(editions) - 2)].id)
    edition_after, _ = read_edition(b or editions[-1].id)

    options = [(edition.id, ctx.translate_pack_text("title", edition)) for edition in editions]
    current_ids = {edition.id for edition in editions}
    for edition in (edition_before, edition_after):
        if edition.id not in current_ids:
            title = ctx.translate_pack_text("title", edition)
            options.append((edition.id, ctx.say("page.rulebook.earlier", title=title)))

    return ctx.render_page(
        "rules/diff.html",
        edition_options=options,
        edition_before=edition_before,
        edition_after=edition_after,
        differences=list_edition_differences(edition_before, edition_after),
    )


@router.get("/{edition}")
def show_rule_pack(edition: str, ctx: SignedIn) -> Response:
    pack_edition, _ = ctx.container.rulebooks.read(ctx.province_id, edition)
    return ctx.render_page("rules/pack.html", edition=pack_edition)


@router.get("/{edition}/awards/{award_id}")
def show_award_rules(edition: str, award_id: str, ctx: SignedIn) -> Response:
    pack_edition, rulebook = ctx.container.rulebooks.read(ctx.province_id, edition)
    award_view = AwardShown.from_edition(pack_edition, rulebook, award_id, ctx.today)
    return ctx.render_page(
        "rules/award.html",
        edition=pack_edition,
        award_view=award_view,
        conditions_by_ground_path=_map_grounds_to_conditions(award_view.provisions),
        today=ctx.today,
    )


def _map_grounds_to_conditions(provisions: Iterable[Stated]) -> dict[str, list[Stated]]:
    """Map the path of each named ground to the provisions below that path."""
    ground_provisions = [provision for provision in provisions if provision.provision_topic == "ground"]
    conditions_by_path = {}
    for ground in ground_provisions:
        if ground.name_vi:
            prefix = f"{ground.path}."
            conditions_by_path[ground.path] = [
                provision for provision in ground_provisions if provision.path.startswith(prefix)
            ]
    return conditions_by_path
