"""Annotations on a case's fields: who may read each, how its past value is found, and how long it lasts."""

from collections.abc import Callable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import MISSING, dataclass, fields, replace
from enum import StrEnum
from functools import cache
from typing import get_type_hints

from suyton.domain.procedure import CaseT


class ReadBy(StrEnum):
    """Who may read a field, besides the province's central offices."""

    EVERYBODY = "everybody"
    """Whoever may read the case, such as the other units of its bloc."""
    UNIT = "unit"
    """Only the case's own unit."""
    NOBODY = "nobody"


class Past(StrEnum):
    """How a field's value on a past date is found."""

    AS_NOW = "as_now"
    """The same as now, since no act changes it."""
    IN_LISTS = "in_lists"
    """From the stored history of the list columns."""
    IN_AUDIT_LOG = "in_audit_log"
    """From the audit log, by `rewind_nomination`."""
    FORGOTTEN = "forgotten"


@dataclass(frozen=True)
class Disclosure:
    read_by: ReadBy
    past: Past
    is_kept: bool
    """Whether the field is retained when the dossier is destroyed."""
    outlasts_withdrawal: bool = False
    """Whether the field keeps its value when a withdrawn nomination is proposed again."""
    stages: AbstractSet[str] | None = None
    """The stages to which the field belongs; at any other it is reset. None if it stays at every stage."""

    def only_at(self, stages: AbstractSet[str]) -> "Disclosure":
        return replace(self, stages=frozenset(stages))


IDENTITY_FIELD = Disclosure(ReadBy.EVERYBODY, Past.AS_NOW, is_kept=True)
"""Fields that identify the case: unit, award and rules."""
LISTED_PROGRESS_FIELD = Disclosure(ReadBy.EVERYBODY, Past.IN_LISTS, is_kept=True)
"""Progress fields that lists show."""
AUDITED_PROGRESS_FIELD = Disclosure(ReadBy.EVERYBODY, Past.IN_AUDIT_LOG, is_kept=True)
"""Progress fields that lists do not show."""
TRANSIENT_FIELD = Disclosure(ReadBy.EVERYBODY, Past.FORGOTTEN, is_kept=True)
"""Fields that matter only now, such as a running time limit."""
PERSONAL_FIELD = Disclosure(ReadBy.EVERYBODY, Past.AS_NOW, is_kept=False)
"""Fields that the unit stated about the nominee."""
PRIVATE_FIELD = Disclosure(ReadBy.UNIT, Past.AS_NOW, is_kept=False)
"""Personal data that only tells namesakes apart."""
SUBMITTED_FIELD = Disclosure(ReadBy.EVERYBODY, Past.IN_AUDIT_LOG, is_kept=False)
"""Fields that the unit stated about the nominee and may supplement later."""
REVIEW_FIELD = Disclosure(ReadBy.UNIT, Past.IN_AUDIT_LOG, is_kept=False)
"""Fields that the bodies above the bloc write about the unit."""
LASTING_REVIEW_FIELD = replace(REVIEW_FIELD, outlasts_withdrawal=True)
"""Those of them that a unit must not be able to clear by withdrawing and proposing again."""
REQUESTED_FIELD = Disclosure(ReadBy.UNIT, Past.FORGOTTEN, is_kept=False)
"""Fields that say what the unit is currently asked to supply."""
UNDO_FIELD = Disclosure(ReadBy.NOBODY, Past.FORGOTTEN, is_kept=False)
"""Fields that only an undo reads."""


@cache
def map_field_disclosures(case_class: type) -> Mapping[str, Disclosure]:
    type_hints = get_type_hints(case_class, include_extras=True)
    disclosures_by_field = {}
    for field in fields(case_class):
        for annotation in getattr(type_hints[field.name], "__metadata__", ()):
            if isinstance(annotation, Disclosure):
                disclosures_by_field[field.name] = annotation
    return disclosures_by_field


def reset_undisclosed_fields(case: CaseT, is_left_out: Callable[[Disclosure], bool], **overrides: object) -> CaseT:
    """Reset the fields that ``is_left_out`` selects to their defaults, then apply the keyword overrides."""
    disclosures_by_field = map_field_disclosures(case.__class__)
    defaults_by_field_name = {
        field.name: field.default if field.default_factory is MISSING else field.default_factory()
        for field in fields(case)
        if is_left_out(disclosures_by_field[field.name])
    }
    return replace(case, **{**defaults_by_field_name, **overrides})
