"""Compares the facts that an import stored with those that parsing its file again yields."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from suyton.domain.features.history_import.plan import HistoryRow, ListedFact, RecordChange
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import SubjectIdentity, build_name_key, format_birth
from suyton.domain.record.record import Honour, Rating
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.text.nominee_cell_parsing import split_stage_names
from suyton.imports.earlier_awards.import_context import HistoryImportContext
from suyton.imports.preview.model import PlannedChange

MAX_DIFFERENCES_SHOWN = 500


class _DescribedFact(NamedTuple):
    text: str
    decided_by: str

    def __str__(self) -> str:
        return ", ".join(filter(None, self))

    def covers(self, parsed_fact: "_DescribedFact") -> bool:
        """Return whether this stored fact includes the newly parsed one. The awarding body's wording may differ."""
        return self.text == parsed_fact.text and bool(self.decided_by or not parsed_fact.decided_by)


def list_differences(
    ctx: HistoryImportContext,
    stored_changes: Iterable[RecordChange],
    rows: Iterable[HistoryRow],
    waiting_names: Collection[str],
    *,
    has_unread_dates: bool,
) -> list[PlannedChange]:
    """List, by recipient name, the facts that were stored but are no longer parsed from the file, and the reverse.

    ``waiting_names`` have a row with an unanswered question, and are not compared. A stored date of birth may
    predate the import, so its absence from the parsed rows is a difference only if ``has_unread_dates`` is set.
    """
    stored_facts_by_name: defaultdict[str, list[tuple[Subject, _DescribedFact]]] = defaultdict(list)
    for change in stored_changes:
        facts = (*change.facts, *change.copies, *(change.overlap.facts if change.overlap else ()))
        stored_facts_by_name[build_name_key(change.subject.name)] += (
            (change.subject, _describe_fact(ctx, fact)) for fact in facts
        )

    parsed_facts_by_name: defaultdict[str, list[tuple[SubjectIdentity, _DescribedFact]]] = defaultdict(list)
    for row in rows:
        parsed_facts_by_name[build_name_key(row.identity.name)] += (
            (row.identity, _describe_fact(ctx, fact)) for fact in row.facts
        )

    differences = []
    waiting_name_keys = set(map(build_name_key, waiting_names))
    if waiting_name_keys:
        differences.append(PlannedChange(ctx.say("list.not_compared"), "; ".join(sorted(waiting_names)[:20])))
    for name_key in {**stored_facts_by_name, **parsed_facts_by_name}:
        if name_key not in waiting_name_keys:
            differences += _compare_namesakes(
                ctx, stored_facts_by_name[name_key], parsed_facts_by_name[name_key], has_unread_dates
            )

    shown_differences = differences[:MAX_DIFFERENCES_SHOWN]
    hidden_count = len(differences) - MAX_DIFFERENCES_SHOWN
    if hidden_count > 0:
        shown_differences.append(PlannedChange(ctx.say("list.more_differences", count=hidden_count), ""))
    return shown_differences


def _compare_namesakes(
    ctx: HistoryImportContext,
    stored_facts: list[tuple[Subject, _DescribedFact]],
    parsed_facts: list[tuple[SubjectIdentity, _DescribedFact]],
    needs_birth: bool,
) -> Iterator[PlannedChange]:
    """Yield the facts of one name that are only stored, and then those that are only in the file."""

    def fits(identity: SubjectIdentity, record: Subject) -> bool:
        has_no_unit_or_workplace = record.unit_id == ctx.province.id and not record.workplace
        is_workplace_only_in_file = has_no_unit_or_workplace and identity.workplace
        is_birth_only_stored = needs_birth and record.birth and not identity.birth
        return _fits(identity, record) and not (is_workplace_only_in_file or is_birth_only_stored)

    for record, fact in dict.fromkeys(stored_facts):
        if not any(fact.covers(parsed_fact) and fits(identity, record) for identity, parsed_fact in parsed_facts):
            yield PlannedChange(ctx.say("list.only_stored"), f"{_describe_recipient(ctx, record)}: {fact}")
    for identity, fact in dict.fromkeys(parsed_facts):
        if not any(stored_fact.covers(fact) and fits(identity, record) for record, stored_fact in stored_facts):
            yield PlannedChange(ctx.say("list.only_read"), f"{_describe_recipient(ctx, identity)}: {fact}")


def _fits(identity: SubjectIdentity, record: Subject) -> bool:
    """Return whether a stored record has the kind, unit, birth, workplace and stage name that a row gives.

    The workplace is not compared if the row has a date of birth or a staff number.
    """
    is_person = identity.kind is SubjectKind.INDIVIDUAL
    was_person = record.kind is SubjectKind.INDIVIDUAL
    has_workplace = (
        identity.birth
        or identity.staff_number
        or build_name_key(identity.workplace or "") in {"", build_name_key(record.workplace)}
    )
    return (
        is_person == was_person
        and identity.unit_id == record.unit_id
        and record.birth.startswith(identity.birth)
        and bool(has_workplace)
        and split_stage_names(record.name)[1] in identity.name
    )


def _describe_recipient(ctx: HistoryImportContext, recipient: Subject | SubjectIdentity) -> str:
    unit_name = ctx.unit_names[recipient.unit_id][0] if recipient.unit_id in ctx.unit_names else ctx.say("list.no_unit")
    details = (
        ctx.get_label("subject_kind", recipient.kind),
        format_birth(recipient.birth),
        recipient.workplace,
        unit_name,
    )
    return f"{recipient.name} ({', '.join(filter(None, details))})"


def _describe_fact(ctx: HistoryImportContext, fact: ListedFact) -> _DescribedFact:
    return _DescribedFact(_format_listed_fact(ctx, fact), "" if isinstance(fact, Rating) else fact.decided_by)


def _format_listed_fact(ctx: HistoryImportContext, fact: ListedFact) -> str:
    if isinstance(fact, Honour):
        day = f"{fact.decided_on:%d/%m/%Y}" if fact.decided_on else ""
        return ", ".join(
            filter(None, (ctx.get_label("award", fact.award_id), str(fact.year), fact.decision_number, day))
        )
    if isinstance(fact, Rating):
        return f"{ctx.get_label('rating_level', fact.level)}, {fact.year}"
    return f"{fact.name}, {ctx.get_label('initiative_scope', fact.scope)}, {fact.recognised_on.year}"
