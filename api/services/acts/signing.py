"""Acts that prepare, sign, number, seal and issue a decision's PDF.

A password or PIN unlocks the key in this process and never leaves it. The workflow receives only
the signed file and verifies it, as it does a file signed elsewhere.
"""

import io
import logging
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime

from api.services.rate_limits import RateLimit
from api.services.temporal.sender import ActSender, SentAct
from suyton.adapters.persistence.signing import ReadPapers
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.decision.decision import Decision, DecisionStage, check_signer
from suyton.domain.decision.requests import Issue, IssueOnPaper, Number, Prepare, Sign
from suyton.domain.decision.signing_mode import SigningWays
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import (
    DocumentMissing,
    DocumentNotPrepared,
    KeyResting,
    Unsettled,
    WrongCertificate,
    WrongSecret,
    WrongStage,
)
from suyton.domain.rules.terms import BaseWage
from suyton.ports import Certificates, Paperwork, SigningWish
from suyton.ports.documents import SEAL, SIGNATURE
from workflows.base.ids import update_id

PDF = "application/pdf"

WRONG_SECRETS = 3
REST_SECONDS = 300.0
"""After `WRONG_SECRETS` failures, one attempt per interval: hardware tokens lock themselves."""

log = logging.getLogger("suyton.signing")


def _field_of(bound: BoundCertificate) -> str:
    return SEAL if bound.is_seal else SIGNATURE


class SigningActs:
    """The signer's and records clerk's acts, with a server-side key or a file signed elsewhere."""

    def __init__(
        self,
        engine: ActSender,
        paperwork: Paperwork,
        certificates: Certificates,
        read_papers: ReadPapers,
        wages_of: Callable[[Decision], tuple[BaseWage, ...]],
        ways_of: Callable[[Decision, datetime], SigningWays],
    ) -> None:
        """Wire up the services.

        ``wages_of`` returns the base wages of a decision's province, and ``ways_of`` how that
        province lets a draft be signed.
        """
        self._sender = engine
        self._paperwork = paperwork
        self._certificates = certificates
        self._read_papers = read_papers
        self._wages_of = wages_of
        self._ways_of = ways_of
        self._guesses = RateLimit(
            WRONG_SECRETS, REST_SECONDS, refusal=lambda seconds: KeyResting(seconds=seconds)
        )

    def check_mode(self, sending: SentAct) -> None:
        """Refuse a way of signing that the province does not use. Numbering and sealing are never
        refused: what is signed already must be able to go on.

        Raises:
            SignsOnPaper, SignsDigitally.
        """
        request = sending.request
        if not isinstance(request, Prepare | Sign | IssueOnPaper):
            return
        draft, now = self._sender.case(sending), datetime.now(UTC)
        if draft.stage is not DecisionStage.IN_SIGNING:
            return  # the workflow refuses it for its stage
        ways = self._ways_of(draft, now)
        if not (ways.digital and ways.on_paper):
            request.permit(draft, now)  # without permission nobody learns the mode
        if isinstance(request, IssueOnPaper):
            ways.check_on_paper()
        else:
            ways.check_digital()

    async def check_ready(self, person: str, holder: str, secret: str, at: datetime) -> None:
        """Check that the key unlocks and its certificate is valid and bound to the holder.

        Call this first, so that no signature or number is wasted. Wrong secrets are rate limited
        per ``person``, so that one user cannot lock out another.

        Raises KeyResting, WrongCertificate, and as the Signer port does.
        """
        async with self._guesses.turn(person):
            try:
                with self._guesses.guess(person, WrongSecret):
                    ready = self._paperwork.signer.ready
                    own = await run_in_threadpool(ready, holder, secret, at)
            except WrongSecret:
                log.info("key.refused", extra={"account": person, "key": holder})
                raise
        bound = await run_in_threadpool(self._certificates.bound_to, holder, at)
        if own.fingerprint not in {one.certificate.fingerprint for one in bound}:
            raise WrongCertificate(subject=own.subject)

    async def sign(self, actor: Actor, key: str, decision_id: str, secret: str) -> Receipt:
        """Prepare the PDF and sign it with the signer's server-side key.

        Raises as the Signer port does, or ReadOtherwise if the signer read a different file.
        Nothing is signed then.
        """
        sending = SentAct(decision_id, Sign(actor), key)
        # Load the case before the receipt, or a concurrent retry could cause a false refusal.
        state: Decision = await run_in_threadpool(self._sender.case, sending)
        if await self._sender.receipt(sending):
            # Already in the audit log, but the workflow may not know: resend the same file.
            state = await run_in_threadpool(self._sender.case, sending)
            again = Sign(actor, state.signed_paper)
            return await self._sender.act(replace(sending, request=again))
        now = datetime.now(UTC)
        sending.request.permit(state, now)
        check_signer(state, actor)
        await run_in_threadpool(self.check_mode, sending)
        await self.check_ready(actor.account_id, actor.account_id, secret, now)
        wages = await run_in_threadpool(self._wages_of, state)
        preparing = Prepare(actor, base_wages=wages)
        await self._sender.act(SentAct(decision_id, preparing, f"{key}:prepare"))
        prepared: Decision = await run_in_threadpool(self._sender.case, sending)
        await run_in_threadpool(self._check_read, actor, prepared)
        wish = SigningWish(actor.account_id, SIGNATURE, datetime.now(UTC))
        signed = await run_in_threadpool(
            self._sign_and_store, prepared.paper, prepared, wish, secret
        )
        return await self.submit_signed(actor, key, decision_id, signed)

    def _check_read(self, actor: Actor, prepared: Decision) -> None:
        for reading in self._read_papers.of(actor.account_id, [prepared.id]).values():
            reading.check_signs(prepared)

    async def submit_signed(
        self, actor: Actor, key: str, decision_id: str, document: DocumentReference
    ) -> Receipt:
        """Submit a signed PDF to the workflow, which verifies it wherever it was signed."""
        await run_in_threadpool(self._check_stored, document)
        sending = SentAct(decision_id, Sign(actor, document), key)
        await run_in_threadpool(self.check_mode, sending)
        state: Decision = await run_in_threadpool(self._sender.case, sending)
        wages = await run_in_threadpool(self._wages_of, state)
        signing = Sign(actor, document, base_wages=wages)
        return await self._sender.act(replace(sending, request=signing))

    async def issue(
        self, actor: Actor, key: str, decision_id: str, secret: str, publish: bool
    ) -> Receipt:
        """Assign a number, then seal and issue a decision with the office's server-side key.

        The key is checked first, so a wrong password or expired certificate wastes no number.
        """
        sending = SentAct(decision_id, Issue(actor, None, publish), key)
        state: Decision = await run_in_threadpool(self._sender.case, sending)
        if await self._sender.receipt(sending):
            state = await run_in_threadpool(self._sender.case, sending)
            again = Issue(actor, state.issued_paper, publish)
            return await self._sender.act(replace(sending, request=again))
        now = datetime.now(UTC)
        first = Number(actor) if state.stage is DecisionStage.SIGNED else sending.request
        first.permit(state, now)
        holder = seal_holder_id(state.province_id)
        await self.check_ready(actor.account_id, holder, secret, now)
        if state.numbered_paper is None:
            await run_in_threadpool(self.check_before_numbering, actor, state)
            state = await self._with_number(actor, key, state)
        wish = SigningWish(holder, SEAL, datetime.now(UTC))
        sealed = await run_in_threadpool(
            self._sign_and_store, state.numbered_paper, state, wish, secret
        )
        return await self.submit_sealed(actor, key, decision_id, sealed, publish)

    def check_before_numbering(self, actor: Actor, state: Decision) -> None:
        """Raise EarlierSignatureInvalid if the signature is no longer valid. The seal would then be
        refused, and a numbered decision cannot be sent back."""
        if state.stage is not DecisionStage.SIGNED or state.signed_paper is None:
            return
        Number(actor).permit(state, datetime.now(UTC))
        with self._paperwork.store.open(state.signed_paper.sha256) as content:
            self._paperwork.checker.examine(content.read()).check_signatures()

    async def _with_number(self, actor: Actor, key: str, state: Decision) -> Decision:
        """Assign a number and fill it into the PDF, resuming an interrupted attempt.

        Raises Unsettled if the numbered PDF is still missing, as when the store is full.
        """
        sending = SentAct(state.id, Number(actor), f"{key}:number")
        try:
            await self._sender.act(sending)
        except WrongStage:
            # Numbered under another key; this request has made the workflow finish the PDF.
            if state.stage is DecisionStage.SIGNED:
                raise
        numbered: Decision = await run_in_threadpool(self._sender.case, sending)
        if numbered.numbered_paper is None:
            # Temporal repeats its result for the same update id, so retry under a new one.
            await self._sender.act(sending.anew())
            numbered = await run_in_threadpool(self._sender.case, sending)
        if numbered.numbered_paper is None:
            raise Unsettled()
        return numbered

    async def submit_sealed(
        self,
        actor: Actor,
        key: str,
        decision_id: str,
        document: DocumentReference,
        publish: bool,
    ) -> Receipt:
        """Submit a sealed PDF to the workflow, which verifies and issues it."""
        await run_in_threadpool(self._check_stored, document)
        return await self._sender.act(SentAct(decision_id, Issue(actor, document, publish), key))

    # --- a test page ---------------------------------------------------------------------------

    async def try_signing(
        self, actor: Actor, key: str, bound: BoundCertificate, secret: str
    ) -> Receipt:
        """Sign the test page with a server-side key; raise as :meth:`sign` does."""
        await self.check_ready(actor.account_id, bound.holder, secret, datetime.now(UTC))
        wish = SigningWish(bound.holder, _field_of(bound), datetime.now(UTC))
        page = await run_in_threadpool(self._paperwork.papers.lay_test, bound)
        signed = await run_in_threadpool(self._paperwork.signer.sign, page, wish, secret)
        return await self.verify_test_page(actor, key, bound, signed)

    async def verify_test_page(
        self, actor: Actor, key: str, bound: BoundCertificate, signed: bytes
    ) -> Receipt:
        """Verify a signed test page like a decision, and record the test but not the page."""
        page = await run_in_threadpool(self._paperwork.papers.lay_test, bound)
        own = bound.certificate.fingerprint
        check = self._paperwork.checker.check_added
        await run_in_threadpool(check, page, signed, _field_of(bound), (own,))
        note, done_as = self._certificates.note_tried, update_id(actor.account_id, key)
        return await run_in_threadpool(note, own, actor, done_as, datetime.now(UTC))

    def _sign_and_store(
        self, paper: DocumentReference | None, state: Decision, wish: SigningWish, secret: str
    ) -> DocumentReference:
        if paper is None:
            raise DocumentNotPrepared(title=state.title)
        with self._paperwork.store.open(paper.sha256) as content:
            before = content.read()
        after = self._paperwork.signer.sign(before, wish, secret)
        name = f"{state.id}-{wish.field_name.lower()}.pdf"
        return self._paperwork.store.put(io.BytesIO(after), PDF, name, wish.field_name.lower())

    def _check_stored(self, document: DocumentReference) -> None:
        if not self._paperwork.store.has(document.sha256):
            raise DocumentMissing(sha256=document.sha256)
