"""Response models for rule packs and their awards."""

from dataclasses import dataclass
from datetime import date

from api.schemas.fields import build_from_attributes
from suyton.domain.decision.issuing.prizes import calculate_prize
from suyton.domain.errors import PrizeUncertain
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.pack_display import Edition, Stated
from suyton.domain.rules.rulebook import AwardRule, Rulebook


@dataclass(frozen=True)
class AwardsShown:
    """The awards of a year, with the rule pack that applies and why."""

    year: int
    pack_id: str
    pack_sha256: str
    chosen_because: str
    awards: tuple[AwardRule, ...]


@dataclass(frozen=True)
class EditionShown:
    """A rule pack's summary. ``unconfirmed`` counts the ``provisions`` nobody has checked."""

    id: str
    title: str
    valid_from: date
    valid_to: date | None
    because: str
    sha256: str
    based_on: str
    award_ids: tuple[str, ...]
    provisions: int
    unconfirmed: int

    @classmethod
    def from_edition(cls, edition: Edition) -> "EditionShown":
        return build_from_attributes(cls, edition, provisions=len(edition.provisions))


@dataclass(frozen=True)
class Money:
    """A prize in VND at a day's base wage; null without a wage, or with several multiples."""

    subject: SubjectKind
    multiple: str
    amount_vnd: int | None
    on: date


@dataclass(frozen=True)
class AwardShown:
    """An award in one rule pack: its rule, and each provision with its source."""

    edition: str
    award: AwardRule
    provisions: tuple[Stated, ...]
    prizes: tuple[Money, ...]

    @classmethod
    def from_edition(cls, edition: Edition, rulebook: Rulebook, award_id: str, day: date) -> "AwardShown":
        """Build the response for one award; raise Unknown if the edition has no such award."""
        provisions = edition.list_award_provisions(award_id)
        rule = rulebook.award(award_id)
        prizes = tuple(
            Money(prize.subject, str(prize.multiple), _calculate_prize_or_none(rule, prize.subject, rulebook, day), day)
            for prize in rule.prizes
        )
        return cls(edition.id, rule, provisions, prizes)


def _calculate_prize_or_none(rule: AwardRule, subject_kind: SubjectKind, rulebook: Rulebook, day: date) -> int | None:
    try:
        return calculate_prize(rule, subject_kind, rulebook, day) or None
    except PrizeUncertain:
        return None
