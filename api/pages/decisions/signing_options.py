"""The ways in which the user can sign or seal a decision."""

from dataclasses import dataclass, replace
from urllib.parse import quote

from api.pages.base.context import PageContext
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.decision.signing_certificates import seal_holder_id
from suyton.domain.decision.signing_mode import AllowedSigningMethods
from suyton.domain.decision.state import Decision


@dataclass(frozen=True)
class SigningOptions:
    """The methods available for a decision's next step: the signer's signature, then the office's seal."""

    methods: AllowedSigningMethods
    has_key: bool
    """Whether the service holds the key. Without one no page asks for a PIN."""
    has_certificate: bool
    print_url: str
    """The URL of the draft to print for signing; empty if it cannot be signed on paper."""
    amends_unchangeable_award: bool = False

    @property
    def can_sign_digitally(self) -> bool:
        return self.methods.digital and (self.has_key or self.has_certificate)

    @property
    def hidden_acts(self) -> set[DecisionAct]:
        """The acts that could be begun but not completed, for lack of a key or certificate."""
        return set() if self.can_sign_digitally else {DecisionAct.PREPARE, DecisionAct.SIGN, DecisionAct.HAND_IN}


def build_signing_options(ctx: PageContext, decision: Decision) -> SigningOptions:
    """Work out how the decision can be signed now or, after the signing stage, sealed."""
    methods = ctx.container.database.unsigned_drafts.get_signing_options(decision, ctx.now)
    if decision.stage is not DecisionStage.IN_SIGNING:
        has_key = ctx.container.has_key(seal_holder_id(decision.province_id))
        methods = replace(methods, digital=True, on_paper=False)
        return SigningOptions(methods, has_key, methods.seal_has_certificate, print_url="")

    if is_overtaken_draft(ctx, decision):
        methods = replace(methods, digital=False, on_paper=False)
        return SigningOptions(
            methods, has_key=False, has_certificate=False, print_url="", amends_unchangeable_award=True
        )

    if decision.pending_review:
        methods = replace(methods, digital=False, on_paper=False)
        return SigningOptions(methods, has_key=False, has_certificate=False, print_url="")

    has_key = ctx.container.has_key(decision.signer_id)
    print_url = build_printable_draft_url(decision)
    return SigningOptions(methods, has_key, methods.signer_has_certificate, print_url if methods.on_paper else "")


def is_overtaken_draft(ctx: PageContext, decision: Decision) -> bool:
    """Return whether this is the draft of a correction or cancellation whose award can no longer be changed."""
    if not decision.refers_to or decision.stage is not DecisionStage.IN_SIGNING or ctx.past_day:
        return False
    return ctx.container.database.unsigned_drafts.is_change_obsolete(decision)


def build_printable_draft_url(decision: Decision) -> str:
    return f"/decisions/{quote(decision.id)}/papers/drawn/printed_draft"
