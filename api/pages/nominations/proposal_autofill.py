"""The names that the proposal pages suggest, and the details that the form fills in for whoever is picked."""

from collections import Counter
from collections.abc import Mapping

from api.pages.base.context import PageContext
from api.pages.base.form_parsing import Form
from api.pages.nominations.proposal_validation import match_nominee, parse_candidature
from api.services.nominee_defaults import map_default_details
from suyton.domain.name_matching import canonicalize_name, is_same_name
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import do_births_agree
from suyton.domain.rules.award_rules import SubjectKind

FILLED_FROM = "filled_from"
"""The hidden field with the id of the record whose details the form has shown, so that an emptied field stays empty."""


def list_name_suggestions(ctx: PageContext, unit_id: str, year: int) -> list[tuple[str, Subject]]:
    """List the unit's nominees who are not gone, each with the text that picks them.

    A browser sends nothing but that text, so a namesake's has the workplace too.
    """
    records = ctx.container.database.subject_records.list_present_subjects(unit_id, year)
    name_counts = Counter(canonicalize_name(record.name) for record in records)
    suggestions = []
    for record in records:
        needs_workplace = record.workplace and name_counts[canonicalize_name(record.name)] > 1
        suggestions.append((f"{record.name} · {record.workplace}" if needs_workplace else record.name, record))
    return suggestions


def find_picked_record(
    ctx: PageContext, unit_id: str, year: int, submitted_text: str, kind: SubjectKind | None
) -> Subject | None:
    """Find the only suggestion with this text and, if a kind is given, of that kind."""
    records = [
        record
        for suggested_text, record in list_name_suggestions(ctx, unit_id, year)
        if is_same_name(suggested_text, submitted_text) and kind in {None, record.kind}
    ]
    return records[0] if len(records) == 1 else None


def fill_in_returning_nominee(ctx: PageContext, form: Form, unit_id: str, award_id: str) -> Form:
    """Say in the form who is meant, and fill its empty fields once with that nominee's latest details."""
    if not (form.get_text("subject_name") or form.get_text(FILLED_FROM)):
        return form

    candidature = parse_candidature(ctx, form, None, unit_id, award_id)
    records_by_id = {record.id: record for record in ctx.container.database.subject_records.subjects_of(unit_id)}
    filled_from_record = records_by_id.get(form.get_text(FILLED_FROM))
    if (
        filled_from_record
        and _still_means(form, filled_from_record)
        and not _contradicts(candidature, filled_from_record)
    ):
        return form.with_values({"same_as": filled_from_record.id})

    if filled_from_record:
        form = _clear_unedited_details(form, _load_details(ctx, filled_from_record))
    form = _answer_who_is_meant(ctx, form, candidature)
    record = records_by_id.get(parse_candidature(ctx, form, None, unit_id, award_id).subject_id)
    if record is None:
        return form.with_values({FILLED_FROM: ""})

    default_values = {field: value for field, value in _load_details(ctx, record).items() if not form.get_text(field)}
    return form.with_values({**default_values, "same_as": record.id, FILLED_FROM: record.id})


def _still_means(form: Form, record: Subject) -> bool:
    has_other_answer = form.get_text("is_somebody_else") or form.get_text("same_as") not in {"", record.id}
    return is_same_name(record.name, form.get_text("subject_name")) and not has_other_answer


def _contradicts(candidature: Candidature, record: Subject) -> bool:
    staff_numbers = {number.casefold() for number in (candidature.staff_number, record.staff_number) if number}
    return len(staff_numbers) > 1 or not do_births_agree(candidature.birth, record.birth)


def _load_details(ctx: PageContext, record: Subject) -> dict[str, str]:
    return map_default_details(ctx.container.database, ctx.visibility, [record])[record.id]


def _clear_unedited_details(form: Form, details: Mapping[str, str]) -> Form:
    return form.with_values({field: "" for field, value in details.items() if form.get_text(field) == value})


def _answer_who_is_meant(ctx: PageContext, form: Form, candidature: Candidature) -> Form:
    """Take a pick from the list as the answer, unless the user has answered or has described somebody else."""
    submitted_name = form.get_text("subject_name")
    picked_record = find_picked_record(
        ctx, candidature.unit_id, candidature.year, submitted_name, candidature.subject_kind
    )
    is_picked_namesake = picked_record is not None and not is_same_name(picked_record.name, submitted_name)
    if picked_record and is_picked_namesake:
        form = form.with_values({"subject_name": picked_record.name})

    nominee_match = match_nominee(ctx, None, candidature, form.get_fields_with_prefix(""))
    if form.get_text("is_somebody_else"):
        return form.with_values({"same_as": nominee_match.as_new.subject_id})
    if picked_record is None:
        return form

    is_unanswered = nominee_match.apply_answer(form.get_text("same_as")) is None
    may_be_meant = is_unanswered and picked_record.id in {candidate.id for candidate in nominee_match.matches}
    if is_picked_namesake or (
        may_be_meant and not _has_other_post_or_workplace(form, _load_details(ctx, picked_record))
    ):
        return form.with_values({"same_as": picked_record.id})
    return form


def _has_other_post_or_workplace(form: Form, details: Mapping[str, str]) -> bool:
    post = form.get_text("post")
    workplace = form.get_text("address")
    is_other_post = post and details.get("post") and not is_same_name(post, details["post"])
    is_other_workplace = workplace and not is_same_name(workplace, details["address"])
    return bool(is_other_post or is_other_workplace)
