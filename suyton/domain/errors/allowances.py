"""Refusals about allowances."""

from suyton.domain.errors.base import Invalid, NotNow


class AllowanceUsedUp(NotNow): ...


class AllowanceReasonNeeded(NotNow):
    concerns = ("allowance_reason",)


class AllowanceBelowUse(NotNow): ...


class AllowanceInvalid(Invalid): ...
