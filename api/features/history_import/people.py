"""Asks whether rows with one name and workplace are one person, if their other cells differ."""

from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence

from api.services.skipped_rows import Translator
from suyton.adapters.spreadsheets.spreadsheet_format import Question, SpreadsheetEntry
from suyton.domain.names import canonicalize_name
from suyton.domain.record.identity import do_births_agree
from suyton.domain.rules.terms import NON_UNIT_SUBJECT_KINDS
from suyton.domain.text.written_dates import convert_to_stored_birth

SAME_PERSON = "same_person"
"""The field under which a mapping holds the answers."""
SAME = "same"
DIFFERENT = "different"
_IDENTIFIERS = "birth", "staff_number"
_DETAILS = "honorific", "other_detail", "post"
_VARIANTS_SHOWN = 4

Variant = tuple[str, ...]


def ask_about_namesakes(ctx: Translator, entries: Sequence[SpreadsheetEntry], answers: Mapping[str, str]) -> None:
    """Ask whether differing entries with one name and workplace are the same recipient, and apply the user's answer.

    If the entries contradict each other, the user must answer. Otherwise the suggested answer is “the same person”.
    """
    groups: defaultdict[Hashable, list[SpreadsheetEntry]] = defaultdict(list)
    for entry in entries:
        values = entry.values
        is_person = values["subject_kind"] in NON_UNIT_SUBJECT_KINDS
        name = canonicalize_name(values["name"])
        workplace = canonicalize_name(values["workplace"])
        groups[is_person, values["unit"], name, workplace].append(entry)
    for namesakes in groups.values():
        for group in _split_by_identifiers(namesakes):
            if len({entry.origin for entry in group}) > 1:
                _ask_about_group(ctx, group, answers)


def _split_by_identifiers(entries: list[SpreadsheetEntry]) -> list[list[SpreadsheetEntry]]:
    """Split namesakes whose births or staff numbers tell them apart."""
    births = {convert_to_stored_birth(entry.values["birth"]) for entry in entries}
    numbers = {entry.values["staff_number"] for entry in entries} - {""}
    if len(numbers) < 2 and all(do_births_agree(birth, max(births, key=len)) for birth in births):
        return [entries]
    groups: defaultdict[Hashable, list[SpreadsheetEntry]] = defaultdict(list)
    for entry in entries:
        groups[entry.values["birth"], entry.values["staff_number"]].append(entry)
    return list(groups.values())


def _ask_about_group(ctx: Translator, group: list[SpreadsheetEntry], answers: Mapping[str, str]) -> None:
    has_identifier = any(all(entry.values[name] for entry in group) for name in _IDENTIFIERS)
    fields = _DETAILS[:2] if has_identifier else (*_DETAILS, *_IDENTIFIERS)
    differing = [name for name in fields if len(_collect_values(group, name, counts_empty=not has_identifier)) > 1]
    if group[0].values["subject_kind"] not in NON_UNIT_SUBJECT_KINDS and not any(one.retyped_cell for one in group):
        return
    # A typed name may have removed what told the rows apart.
    is_retyped = not has_identifier and len({entry.retyped_cell for entry in group}) > 1
    by_variant: defaultdict[Variant, list[SpreadsheetEntry]] = defaultdict(list)
    for entry in group:
        shown = [_describe_value(ctx, name, entry.values[name]) for name in differing]
        shown += [entry.retyped_cell or entry.values["name"]] if is_retyped else []
        by_variant[tuple(shown) if shown or has_identifier else entry.unread].append(entry)
    if len(by_variant) < 2 or sum(map(bool, by_variant)) < 2:
        return
    first = group[0].values
    who = ", ".join(filter(None, (first["name"], first["birth"] if has_identifier else "", first["workplace"])))
    variants = " / ".join(
        ", ".join(filter(None, variant))[:60] or "–" for variant in list(by_variant)[:_VARIANTS_SHOWN]
    )
    text = " ".join(f"{who}: {variants}".split())
    options = {SAME: ctx.say("list.same_person"), DIFFERENT: ctx.say("list.different_people")}
    answer = given if (given := answers.get(text, "")) in options else ""
    guess = "" if is_retyped or _contradict_each_other(group, differing) else SAME
    question = Question(
        field=SAME_PERSON,
        text=text,
        guess=guess,
        answer=answer,
        rows=len(group),
        options=options,
        label=ctx.say("list.rows_differ"),
    )
    for number, entries in enumerate(by_variant.values(), 1):
        for entry in entries:
            entry.questions.append(question)
            if not question.value:
                entry.faults.append(entry.build_cell_error("name", "cell_fault.rows_differ", given=text))
            elif question.value == DIFFERENT:  # records of one unit differ by their workplace
                mark = entry.values["post"] if differing == ["post"] and entry.values["post"] else f"({number})"
                entry.values["workplace"] = " ".join(filter(None, (mark, entry.values["workplace"])))


def _collect_values(group: Sequence[SpreadsheetEntry], name: str, *, counts_empty: bool = False) -> set[str]:
    """Collect a field's distinct values in the group.

    The empty value is included only with ``counts_empty``, and never for the honorific.
    """
    values = {entry.values[name].casefold() for entry in group}
    return values if counts_empty and name != "honorific" else values - {""}


def _describe_value(ctx: Translator, name: str, value: str) -> str:
    return ctx.say(f"honorific.{value}") if name == "honorific" and value else value


def _contradict_each_other(group: Sequence[SpreadsheetEntry], differing: Sequence[str]) -> bool:
    """Return whether the rows differ in honorific or other personal detail, or give two posts for one year."""
    if any(len(_collect_values(group, name)) > 1 for name in ("honorific", "other_detail")):
        return True
    posts = {(entry.values["year"], entry.values["post"].casefold()) for entry in group if entry.values["post"]}
    return "post" in differing and len(posts) > len({year for year, _ in posts})
