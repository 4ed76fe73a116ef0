"""A nominee's titles for one year that are granted on the same day. Together they pay the highest prize among them."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from suyton.domain.decision.state import Decision, Recipient


@dataclass(frozen=True)
class TitlePrize:
    """The money of one granted title."""

    grant_id: str
    recipient: Recipient
    cancellation: Decision | None = None
    recovered_vnd: int = 0

    @property
    def kept_vnd(self) -> int:
        """What was paid less what was recovered; negative if the cancellation recovered another title's payment."""
        return self.recipient.prize_vnd - self.recovered_vnd

    @property
    def due_vnd(self) -> int:
        """What the title would pay alone; nothing once it is cancelled."""
        return 0 if self.cancellation else self.recipient.prize_vnd + self.recipient.paid_before_vnd


def list_title_prizes(grant: Decision, issued_cancellations: Iterable[Decision]) -> Iterator[TitlePrize]:
    recoveries_by_case_id: dict[str, tuple[Decision | None, int]] = {}
    for cancellation in issued_cancellations:
        if cancellation.refers_to == grant.id:
            for recipient in cancellation.current_recipients:
                recoveries_by_case_id[recipient.nomination_id] = cancellation, recipient.prize_vnd

    for recipient in grant.current_recipients:
        cancelled_by, recovered_vnd = recoveries_by_case_id.get(recipient.nomination_id, (None, 0))
        yield TitlePrize(grant.id, recipient, cancelled_by, recovered_vnd)


@dataclass(frozen=True)
class SameDayPrizes:
    """One title's prize, beside those of its nominee's other titles."""

    own_vnd: int = 0
    own_full_vnd: int = 0
    """This title's prize before any deduction."""
    others_paid_vnd: int = 0
    others_due_vnd: int = 0
    """The highest prize among the other titles that are not cancelled."""

    @classmethod
    def add_up(cls, own_title: Recipient, other_titles: Collection[TitlePrize]) -> "SameDayPrizes":
        return cls(
            own_vnd=own_title.prize_vnd,
            own_full_vnd=own_title.prize_vnd + own_title.paid_before_vnd,
            others_paid_vnd=sum(title.kept_vnd for title in other_titles),
            others_due_vnd=max((title.due_vnd for title in other_titles), default=0),
        )

    @property
    def paid_vnd(self) -> int:
        return self.own_vnd + self.others_paid_vnd

    @property
    def highest_vnd(self) -> int:
        return max(self.own_full_vnd, self.others_due_vnd)

    @property
    def deduction_vnd(self) -> int:
        """Return the amount to deduct from this title's prize, so that all titles together pay the highest prize."""
        excess_vnd = self.others_paid_vnd + self.own_full_vnd - self.highest_vnd
        return min(max(excess_vnd, 0), self.own_full_vnd)

    @property
    def recovery_vnd(self) -> int:
        """Return what this title's cancellation recovers, so that the nominee keeps what the other titles pay."""
        excess_vnd = self.paid_vnd - self.others_due_vnd
        return min(max(excess_vnd, 0), self.own_full_vnd)

    @property
    def is_overpaid(self) -> bool:
        return self.own_vnd > 0 and self.paid_vnd > self.highest_vnd

    @property
    def is_underpaid(self) -> bool:
        """Return whether more was deducted from this title's prize than the others pay."""
        return self.paid_vnd < self.own_full_vnd
