"""The base class of the acts on a decision, and helpers for both digital signing and signing on paper."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from suyton.domain import errors
from suyton.domain.audit import CITED_BY_FACT, HASHED_IF_SET, hash_user_input
from suyton.domain.decision.procedure import PROCEDURE
from suyton.domain.decision.state import Decision, DecisionKind, Recipient, build_role_scopes
from suyton.domain.documents import DocumentReference
from suyton.domain.procedure import Act, Change, Scopes
from suyton.domain.request import Request, map_input_field_types

AWARD_CHECK_REFUSALS = (
    errors.AwardAlreadyHeld,
    errors.AwardRepeated,
    errors.PrizeAlreadyPaid,
    errors.NotLeading,
    errors.StateOrderUnnamed,
    errors.AllowanceUsedUp,
    errors.AllowanceReasonNeeded,
    errors.MovementNotEntered,
)
SIGNED_FILE_REFUSALS = (
    errors.NotSigned,
    errors.DocumentAltered,
    errors.DocumentMalformed,
    errors.SignatureCovers,
    errors.SignatureLocks,
    errors.WeakDigest,
    errors.WrongCertificate,
    errors.CertificateExpired,
    errors.CertificateRevoked,
    errors.CertificateUntrusted,
)


class OnDecision(Request[Decision]):
    """Base class of the acts on a decision."""

    procedure = PROCEDURE

    def get_role_scopes(self, case: Decision) -> Scopes:
        return build_role_scopes(case)


class OnNumber(OnDecision):
    """Base class of the acts that give a decision its number, or change it."""

    cited_by: tuple[str, ...] = field(default=(), kw_only=True, metadata=HASHED_IF_SET)
    """To go on after 409 `number_cited`: the numbers of the corrections and cancellations in its `lists.cited_by`."""
    refusals = [errors.NumberCited]

    def hash_every_input_field(self) -> str:
        """Leave out `cited_by`, which the older audit entries that hash every field did not have."""
        names = (name for name in map_input_field_types(type(self)) if name != "cited_by")
        return hash_user_input({name: getattr(self, name) for name in names})

    def build_citation_audit_facts(self) -> dict[str, str]:
        return {CITED_BY_FACT: "; ".join(self.cited_by)} if self.cited_by else {}


@dataclass(frozen=True)
class DrawnPaper:
    """A rendered paper, the draft that it was rendered from, and the recipients as printed."""

    draft: Decision
    recipients: Sequence[Recipient]
    paper: DocumentReference


def build_prize_audit_facts(case: Decision) -> dict[str, str]:
    return {"total_vnd": str(case.total_vnd), "fund": case.fund} if case.total_vnd else {}


def mark_issued_and_maybe_published(
    case: Decision, details: dict[str, str], act: Act, *, publish: bool
) -> Change[Decision]:
    """Mark the decision as issued. A submission to a higher level is never published."""
    is_published = publish and case.kind is not DecisionKind.FORWARD
    published_at = act.at if is_published else None
    after = replace(case, issued_at=act.at, published_at=published_at, due_at=None)
    return Change(after, details | {"published": act.at.isoformat()} if is_published else details)


def check_numbers_usable(number: int | None, golden_number: int | None = None) -> None:
    """Refuse a number that no register has. None asks for the next free number."""
    if number is not None and number < 1:
        raise errors.NumberInvalid()
    if golden_number is not None and golden_number < 1:
        raise errors.GoldenNumberInvalid()


def with_first_golden_number(decision: Decision, golden_number: int | None) -> Decision:
    if not golden_number or decision.kind is not DecisionKind.GRANT:
        return decision
    numbered_recipient = replace(decision.current_recipients[0], golden_number=golden_number)
    recipients = (
        numbered_recipient if recipient is decision.current_recipients[0] else recipient
        for recipient in decision.recipients
    )
    return replace(decision, recipients=tuple(recipients))
