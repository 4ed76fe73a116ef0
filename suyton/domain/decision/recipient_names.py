"""A draft names its recipients as they are called on the day of its signature."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date

from suyton.domain.decision.state import Recipient
from suyton.domain.nomination.state import Nomination
from suyton.domain.units.organisation import UnitHistories


def rename_recipients(
    recipients: Iterable[Recipient],
    cases_by_id: Mapping[str, Nomination],
    record_names_by_id: Mapping[str, str],
    units: UnitHistories,
    day: date,
) -> tuple[Recipient, ...]:
    """Use units' names as of ``day``, and the names on people's records; an unknown unit keeps its proposed name.

    All the mappings are keyed by nomination id. A recipient who is struck out stays unchanged.
    """
    names_by_id = {case.id: case.subject_name for case in cases_by_id.values() if case.subject_id}
    names_by_id |= record_names_by_id

    renamed_recipients = []
    for recipient in recipients:
        renamed_recipient = _set_recipient_unit_name(recipient, cases_by_id.get(recipient.nomination_id), units, day)
        if not recipient.struck:
            renamed_recipient = replace(
                renamed_recipient, name=names_by_id.get(recipient.nomination_id) or recipient.name
            )
        # A draft keeps its line, which older drafts store in another form, until a part of it changes.
        is_renamed = (renamed_recipient.name, renamed_recipient.unit_name) != (recipient.name, recipient.unit_name)
        renamed_recipients.append(renamed_recipient.with_updated_line() if is_renamed else renamed_recipient)
    return tuple(renamed_recipients)


def _set_recipient_unit_name(
    recipient: Recipient, case: Nomination | None, units: UnitHistories, day: date
) -> Recipient:
    """Set the unit's name as of ``day``, and its name at the time of the achievement if that was different."""
    if recipient.struck or recipient.unit_id not in units.by_id:
        return recipient
    printed_name = units.get_printed_name(recipient.unit_id, day)
    if case is None:
        return replace(recipient, unit_name=printed_name)
    achieved_on = case.achieved_to or date(case.year, 12, 31)
    earlier_name = units.get_history(recipient.unit_id).name_on(min(achieved_on, day))
    return replace(
        recipient, unit_name=printed_name, name_at_achievement="" if earlier_name == printed_name else earlier_name
    )
