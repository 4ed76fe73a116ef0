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
class AllowedSigningMethods:
    digital: bool = True
    on_paper: bool = True
    signer_has_certificate: bool = True
    seal_has_certificate: bool = True

    @property
    def requires_paper(self) -> bool:
        """Whether signing by hand is the only way, so the records clerk must print the draft."""
        has_certificates = self.signer_has_certificate and self.seal_has_certificate
        return self.on_paper and not (self.digital and has_certificates)

    def check_digital_allowed(self) -> None:
        if not self.digital:
            raise errors.SignsOnPaper()

    def check_paper_allowed(self) -> None:
        if not self.on_paper:
            raise errors.SignsDigitally()


@dataclass(frozen=True)
class SigningPolicy:
    """A province's signing mode. Until it chooses one, it may sign both digitally and on paper."""

    mode: SigningMode = SigningMode.BOTH
    chosen_at: datetime | None = None
    """When this mode was chosen; None if the province has not chosen yet."""

    def with_mode(self, mode: SigningMode, at: datetime) -> "SigningPolicy":
        """Return the policy with this mode. Choosing the same mode again changes nothing."""
        return self if self.chosen_at and mode is self.mode else SigningPolicy(mode, at)

    def get_allowed_methods(self, drafted_at: datetime) -> AllowedSigningMethods:
        """Return the ways in which a draft may be signed.

        A draft older than the switch to digital signing may have been printed already, so its
        signed sheet can still be entered.
        """
        is_older = self.chosen_at is not None and drafted_at <= self.chosen_at
        return AllowedSigningMethods(
            digital=self.mode is not SigningMode.PAPER, on_paper=self.mode is not SigningMode.DIGITAL or is_older
        )
