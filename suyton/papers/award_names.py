"""The wording of award names and granting verbs, which depends on the recipients."""

import re
from collections.abc import Collection

from suyton.domain.decision.decision import Recipient
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import AwardCategory
from suyton.papers.phrases import Content

Honoured = Collection[Nomination | Recipient]

_PLACES = "xã|phường|thị trấn|đặc khu|thôn|tổ dân phố"
_OF_PLACES = re.compile(rf"((?:{_PLACES})(?:, (?:{_PLACES}))+) (.+)", re.IGNORECASE)


def award_name(award: AwardRule, recipients: Honoured = ()) -> str:
    """Return the award's name for these recipients.

    A state order is named with its class if all recipients get the same one. A title for several
    kinds of places keeps only the recipients' kinds: ``Xã, phường, đặc khu tiêu biểu`` becomes ``Xã
    tiêu biểu`` for a commune.
    """
    orders = {one.particulars.state_order for one in recipients}
    if len(orders) == 1 and (order := orders.pop()):
        return order
    several = _OF_PLACES.fullmatch(award.name_vi)
    if several is None:
        return award.name_vi
    kinds = several[1].lower().split(", ")
    own = {_kind_of(one.honoured_name, kinds) for one in recipients}
    named = ", ".join(one for one in kinds if one in own) if own and "" not in own else several[1]
    return f"{named.capitalize()} {several[2]}"


def _kind_of(name: str, kinds: Collection[str]) -> str:
    """Return the kind of place that occurs in the name, or ""."""
    return next((one for one in kinds if f" {one} " in f" {name.lower()}"), "")


def whole_award(award: AwardRule, one: Nomination) -> str:
    """Return the full award of one nomination, for lists with one award per row.

    For example: ``Truy tặng “Huân chương Lao động” hạng Ba``.
    """
    name = award_name(award, [one])
    return f"Truy tặng {name}" if one.particulars.is_posthumous else name


def award_facts(award: AwardRule, recipients: Honoured = ()) -> Content:
    """Return the award's template fields. Titles and commendations are worded differently."""
    return {
        "name": award_name(award, recipients),
        "is_title": award.category is AwardCategory.TITLE,
        "decided_by": award.decided_by,
    }


def award_in_words(award: AwardRule, recipients: Honoured = ()) -> str:
    """Format an award for a sentence: ``Giấy khen``, ``danh hiệu “Lao động tiên tiến”``."""
    name = award_name(award, recipients)
    return f"danh hiệu “{name}”" if award.category is AwardCategory.TITLE else name


def award_verb(recipients: Honoured) -> str:
    """Return the granting verb: ``tặng``, ``truy tặng`` (posthumously), or both.

    Source: Law 06/2022/QH15 Art. 12.1, 74.1.
    """
    words = {False: "tặng", True: "truy tặng"}
    return ", ".join(words[one] for one in sorted({one.particulars.is_posthumous for one in recipients}))


def own_grant(one: Recipient, recipients: Honoured) -> str:
    """Return what is specific to one recipient's award: its order, or that it is posthumous."""
    particulars = one.particulars
    is_apart = particulars.is_posthumous and not all(each.particulars.is_posthumous for each in recipients)
    is_alike = {each.particulars.state_order for each in recipients} == {particulars.state_order}
    return " ".join(filter(None, ("truy tặng" * is_apart, "" if is_alike else particulars.state_order)))
