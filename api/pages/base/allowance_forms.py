"""The form that sets an allowance, on the rules page and on a movement's."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from api.pages.base.act_forms import ActForm, FormOptions, build_act_form
from api.pages.base.context import PageContext
from suyton.domain.request import Request
from suyton.domain.rules.allowance import Allowance

_FIRST_FIELDS = ("name", "award_id", "per", "recipients", "number", "share", "share_of", "rounding", "bloc_ids")


def build_allowance_form(
    ctx: PageContext,
    request_class: type[Request[Any]],
    award_ids: Iterable[str],
    options: FormOptions = FormOptions(),
) -> ActForm:
    award_options = ctx.build_select_options("award", award_ids)
    options_by_field = {
        "award_id": award_options,
        "of_award": [("", ""), *award_options],
        "except_ground": [("", ""), *ctx.map_ground_names().items()],
        "unit_ids": ctx.name_lookup.list_unit_options(ctx.name_lookup.list_active_units(ctx.province_id)),
    }
    form_options = replace(
        options, options={**options_by_field, **options.options}, defaults={"other_units": "no", **options.defaults}
    )
    form = build_act_form(ctx, request_class, form_options)

    # Only the rules page offers blocs: a movement has no allowance per bloc.
    fields = [field for field in form.fields if field.name != "bloc_ids" or options.options.get("bloc_ids")]
    positions_by_name = {name: position for position, name in enumerate(_FIRST_FIELDS)}
    return replace(
        form, fields=tuple(sorted(fields, key=lambda field: positions_by_name.get(field.name, len(positions_by_name))))
    )


def format_allowance_as_form_values(allowance: Allowance, *, is_checked: bool) -> dict[str, object]:
    """Build the form's defaults. `is_checked` says that somebody has compared the allowance with its legal source."""
    return {
        **allowance.format_terms(),
        "name": allowance.id,
        "award_id": allowance.award_id,
        "source": allowance.source,
        "unit_ids": allowance.unit_ids,
        "bloc_ids": allowance.bloc_ids,
        "other_units": "yes" if allowance.other_units else "no",
        "is_checked": "yes" if is_checked else "no",
    }
