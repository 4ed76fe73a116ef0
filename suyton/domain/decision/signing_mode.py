"""Whether a province signs digitally, on paper or both, and which ways a draft may use."""

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

from suyton.domain import errors


class SigningMode(StrEnum):
    """How a province signs its decisions."""

    DIGITAL = "digital"
    PAPER = "paper"
    BOTH = "both"


@dataclass(frozen=True)
class SigningWays:
    """The ways in which one unsigned draft may be signed."""

    digital: bool = True
    on_paper: bool = True
    signer_has_certificate: bool = True
    seal_has_certificate: bool = True

    @property
    def expects_paper(self) -> bool:
        """Whether paper is the only way to issue it, so that the records clerk must print it."""
        has_certificates = self.signer_has_certificate and self.seal_has_certificate
        return self.on_paper and not (self.digital and has_certificates)

    def check_digital(self) -> None:
        """Raise SignsOnPaper unless the draft may be signed digitally."""
        if not self.digital:
            raise errors.SignsOnPaper()

    def check_on_paper(self) -> None:
        """Raise SignsDigitally unless the draft may be signed on paper."""
        if not self.on_paper:
            raise errors.SignsDigitally()


@dataclass(frozen=True)
class SigningPolicy:
    """A province's signing mode. One that has not chosen may sign both ways."""

    mode: SigningMode = SigningMode.BOTH
    chosen_at: datetime | None = None
    """Since when this mode applies; None: the province has not chosen yet."""

    def choose(self, mode: SigningMode, at: datetime) -> "SigningPolicy":
        """Return the policy after a choice. Choosing the same mode again changes nothing."""
        return self if self.chosen_at and mode is self.mode else SigningPolicy(mode, at)

    def ways_for(self, drafted_at: datetime) -> SigningWays:
        """Return the ways in which a draft may be signed.

        A draft older than the switch to digital signing may have been printed already, so its
        signed sheet can still be entered.
        """
        is_older = self.chosen_at is not None and drafted_at <= self.chosen_at
        return SigningWays(
            digital=self.mode is not SigningMode.PAPER, on_paper=self.mode is not SigningMode.DIGITAL or is_older
        )
