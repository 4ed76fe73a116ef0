"""Refusals about exemplary models and the end of a movement."""

from suyton.domain.errors.base import Invalid, NotNow


class NotAwarded(NotNow): ...


class ConsentWithdrawn(Invalid):
    concerns = ("remark",)


class ConsentPaperWithdrawn(Invalid):
    concerns = ("paper",)


class ConsentPaperShown(Invalid):
    """A consent form is among the exemplary model's public files."""

    concerns = ("papers",)


class ConsentMissing(NotNow): ...


class ExemplarChanged(NotNow): ...


class MethodIncomplete(Invalid): ...


class ExemplarElsewhere(Invalid):
    """The unit and the exemplary model belong to different provinces."""


class OwnExemplar(Invalid): ...


class DayPassed(Invalid):
    concerns = ("until",)


class UptakeConfirmed(NotNow): ...


class UptakeUnreported(NotNow): ...


class NotInMovement(Invalid): ...


class ExemplarUnhonoured(Invalid):
    """A unit is named as an exemplary model without also being named for an award."""
