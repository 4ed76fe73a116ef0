"""What the correction of a typing slip must leave alone, for the explorer and the simulation."""

from dataclasses import replace

from suyton.domain.nomination.appraisal import build_nomination_subject

_FIELDS_THAT_MAY_CHANGE = {"subject_name", "particulars", "spelling_corrections", "revision", "last_act"}


def list_changes_beyond_spelling(before, after):
    """Name what differs besides the printed words, such as the record, unit, workplace, stage or sitting."""
    changes = {name for name, value in vars(before).items() if getattr(after, name) != value}
    record = build_nomination_subject(before)
    if replace(build_nomination_subject(after), name=record.name) != record:
        changes.add("record")
    return sorted(changes - _FIELDS_THAT_MAY_CHANGE)
