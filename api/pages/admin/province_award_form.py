"""The form in which a province creates or changes an award of its own."""

from dataclasses import asdict, replace

from api.pages.base.act_forms import ActForm, FormOptions, build_act_form
from api.pages.base.context import PageContext
from suyton.adapters.rules.province_awards import OWN_AWARD_CONDITIONS
from suyton.adapters.rules.province_rules import list_required_paper_kinds
from suyton.domain.rules.award_rules import AwardCategory, CommendationKind, SubjectKind
from suyton.domain.rules.pack_display import Edition
from suyton.domain.rules.province_rules import AwardAdviser, OwnAward
from suyton.domain.units.province_rule_requests import SetAward

_FIELD_ORDER = (
    *("award_id", "name_vi", "name_en", "category", "subjects", "kinds", "begins_in_bloc", "advised_by"),
    *("conditions", "standards", "dossier", "prize_multiple", "prize_vnd", "source", "is_checked"),
)
_NEW_AWARD_DEFAULTS = {
    "category": AwardCategory.TITLE,
    "kinds": (CommendationKind.MERIT,),
    "begins_in_bloc": "no",
    "advised_by": AwardAdviser.COUNCIL,
    "dossier": ("submission_letter", "achievement_report"),
}


def build_own_award_form(ctx: PageContext, award: OwnAward | None, edition: Edition) -> ActForm:
    options = {
        "subjects": ctx.build_select_options("subject_kind", SubjectKind),
        "kinds": ctx.build_select_options("kind", CommendationKind),
        "conditions": ctx.build_select_options("provision.condition", OWN_AWARD_CONDITIONS),
        "dossier": ctx.build_select_options("paper", list_required_paper_kinds(edition.provisions)),
    }
    defaults = _format_as_form_values(award) if award else _NEW_AWARD_DEFAULTS
    form = build_act_form(ctx, SetAward, FormOptions(options, defaults, hidden=["award_id"]))
    return replace(form, fields=tuple(sorted(form.fields, key=lambda field: _FIELD_ORDER.index(field.name))))


def _format_as_form_values(award: OwnAward) -> dict[str, object]:
    return asdict(award) | {
        "award_id": award.id,
        "begins_in_bloc": "yes" if award.begins_in_bloc else "no",
        "standards": "\n".join(award.standards),
        "source": award.citation.source,
        "is_checked": "yes" if award.citation.confirmed else "no",
    }
