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
from suyton.adapters.persistence.decisions.signing import ReadPapers
from suyton.adapters.threads import run_in_threadpool
from suyton.domain import errors
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.decision.decision import Decision, check_actor_is_signer
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.requests import Issue, IssueOnPaper, Number, Prepare, Sign
from suyton.domain.decision.signing_mode import AllowedSigningMethods
from suyton.domain.documents import DocumentReference
from suyton.domain.rules.terms import BaseWage
from suyton.ports import Certificates, Paperwork, SigningWish
from suyton.ports.documents import SEAL, SIGNATURE
from workflows.base.ids import build_update_id

PDF = "application/pdf"

MAX_WRONG_SECRETS = 3
LOCKOUT_SECONDS = 300.0
"""The wait between tries after `MAX_WRONG_SECRETS` failures, because hardware tokens lock up."""

_STAGES_BEFORE_ISSUE = {DecisionStage.IN_SIGNING, DecisionStage.SIGNED, DecisionStage.NUMBERED}

log = logging.getLogger("suyton.signing")


def _get_signature_field_name(certificate: BoundCertificate) -> str:
    return SEAL if certificate.is_seal else SIGNATURE


class SigningActs:
    """The signer's and records clerk's acts, with a server-side key or a file signed elsewhere."""

    def __init__(
        self,
        sender: ActSender,
        paperwork: Paperwork,
        certificates: Certificates,
        read_papers: ReadPapers,
        get_base_wages: Callable[[Decision], tuple[BaseWage, ...]],
        get_signing_ways: Callable[[Decision, datetime], AllowedSigningMethods],
        run_final_check: Callable[[Decision], None],
    ) -> None:
        self._sender = sender
        self._paperwork = paperwork
        self._certificates = certificates
        self._read_papers = read_papers
        self._wages_of = get_base_wages
        self._ways_of = get_signing_ways
        self._run_final_check = run_final_check
        self._guesses = RateLimit(
            MAX_WRONG_SECRETS, LOCKOUT_SECONDS, refusal=lambda seconds: errors.KeyResting(seconds=seconds)
        )

    def check_signing_method_allowed(self, sent_act: SentAct) -> None:
        """Raise SignsOnPaper or SignsDigitally if the province does not sign this way.

        Numbering and sealing are never refused, so that a signed decision can still be issued.
        """
        request = sent_act.request
        if not isinstance(request, Prepare | Sign | IssueOnPaper):
            return
        draft, now = self._sender.load_case(sent_act), datetime.now(UTC)
        if draft.stage is not DecisionStage.IN_SIGNING:
            return  # the workflow refuses it for its stage
        ways = self._ways_of(draft, now)
        if not (ways.digital and ways.on_paper):
            request.require_permission(draft, now)  # without permission nobody learns the mode
        if isinstance(request, IssueOnPaper):
            ways.check_paper_allowed()
        else:
            ways.check_digital_allowed()

    def check_recipients(self, sent_act: SentAct) -> None:
        """Run the final check before a step towards the issue, so that no signature or number is wasted."""
        request = sent_act.request
        if isinstance(request, Prepare | Sign | Number | Issue):
            draft = self._sender.load_case(sent_act)
            if draft.stage in _STAGES_BEFORE_ISSUE and self._sender.find_receipt(sent_act) is None:
                try:
                    self._run_final_check(draft)
                except errors.DomainError:
                    request.require_permission(draft, datetime.now(UTC))  # before revealing anything
                    raise

    async def check_signing_key_usable(self, account_id: str, holder: str, secret: str, at: datetime) -> None:
        """Check that the key unlocks and its certificate is valid and bound to the holder.

        Call this first, so that no signature or number is wasted. Wrong secrets are rate limited per account, so that
        one user cannot lock out another.

        Raises KeyResting, WrongCertificate and the errors of the Signer port.
        """
        async with self._guesses.get_attempt_lock(account_id):
            try:
                with self._guesses.count_failed_attempt(account_id, errors.WrongSecret):
                    # In a lambda, so that the signer's first use does not load it on the event loop.
                    certificate = await run_in_threadpool(lambda: self._paperwork.signer.ready(holder, secret, at))
            except errors.WrongSecret:
                log.info("key.refused", extra={"account": account_id, "key": holder})
                raise
        bound = await run_in_threadpool(self._certificates.bound_to, holder, at)
        if certificate.fingerprint not in {one.certificate.fingerprint for one in bound}:
            raise errors.WrongCertificate(subject=certificate.subject)

    async def sign_decision(self, actor: Actor, key: str, decision_id: str, secret: str) -> Receipt:
        """Prepare the PDF and sign it with the signer's server-side key.

        Raises as the Signer port does, or ReadOtherwise if the signer read a different file.
        Nothing is signed then.
        """
        sent_act = SentAct(decision_id, Sign(actor), key)
        # Load the case before the receipt, or a concurrent retry could cause a false refusal.
        state: Decision = await run_in_threadpool(self._sender.load_case, sent_act)
        if await self._sender.find_receipt_async(sent_act):
            # Already in the audit log, but the workflow may not know: resend the same file.
            state = await run_in_threadpool(self._sender.load_case, sent_act)
            repeated = Sign(actor, state.signed_paper)
            return await self._sender.send_act(replace(sent_act, request=repeated))
        now = datetime.now(UTC)
        sent_act.request.require_permission(state, now)
        check_actor_is_signer(state, actor)
        await run_in_threadpool(self.check_signing_method_allowed, sent_act)
        await run_in_threadpool(self.check_recipients, sent_act)
        await self.check_signing_key_usable(actor.account_id, actor.account_id, secret, now)
        wages = await run_in_threadpool(self._wages_of, state)
        preparing = Prepare(actor, base_wages=wages)
        await self._sender.send_act(SentAct(decision_id, preparing, f"{key}:prepare"))
        prepared: Decision = await run_in_threadpool(self._sender.load_case, sent_act)
        await run_in_threadpool(self._check_pdf_unchanged_since_read, actor, prepared)
        wish = SigningWish(actor.account_id, SIGNATURE, datetime.now(UTC))
        signed = await run_in_threadpool(self._sign_and_store_pdf, prepared.paper, prepared, wish, secret)
        return await self.submit_signed_pdf(actor, key, decision_id, signed)

    def _check_pdf_unchanged_since_read(self, actor: Actor, prepared: Decision) -> None:
        for reading in self._read_papers.find_read_status(actor.account_id, [prepared.id]).values():
            reading.check_same_file_as_read(prepared)

    async def submit_signed_pdf(self, actor: Actor, key: str, decision_id: str, document: DocumentReference) -> Receipt:
        await run_in_threadpool(self._check_document_stored, document)
        sent_act = SentAct(decision_id, Sign(actor, document), key)
        await run_in_threadpool(self.check_signing_method_allowed, sent_act)
        await run_in_threadpool(self.check_recipients, sent_act)
        state: Decision = await run_in_threadpool(self._sender.load_case, sent_act)
        wages = await run_in_threadpool(self._wages_of, state)
        signing = Sign(actor, document, base_wages=wages)
        return await self._sender.send_act(replace(sent_act, request=signing))

    async def seal_and_issue_decision(
        self, actor: Actor, key: str, decision_id: str, secret: str, publish: bool
    ) -> Receipt:
        """Assign a number, then seal and issue a decision with the office's server-side key.

        The key is checked first, so a wrong password or expired certificate wastes no number.
        """
        sent_act = SentAct(decision_id, Issue(actor, None, publish), key)
        state: Decision = await run_in_threadpool(self._sender.load_case, sent_act)
        if await self._sender.find_receipt_async(sent_act):
            state = await run_in_threadpool(self._sender.load_case, sent_act)
            repeated = Issue(actor, state.issued_paper, publish)
            return await self._sender.send_act(replace(sent_act, request=repeated))
        now = datetime.now(UTC)
        first = Number(actor) if state.stage is DecisionStage.SIGNED else sent_act.request
        first.require_permission(state, now)
        await run_in_threadpool(self.check_recipients, replace(sent_act, request=first))
        holder = seal_holder_id(state.province_id)
        await self.check_signing_key_usable(actor.account_id, holder, secret, now)
        if state.numbered_paper is None:
            await run_in_threadpool(self.check_signature_still_valid, actor, state)
            state = await self._assign_decision_number(actor, key, state)
        wish = SigningWish(holder, SEAL, datetime.now(UTC))
        sealed = await run_in_threadpool(self._sign_and_store_pdf, state.numbered_paper, state, wish, secret)
        return await self.submit_sealed_pdf(actor, key, decision_id, sealed, publish)

    def check_signature_still_valid(self, actor: Actor, state: Decision) -> None:
        """Raise EarlierSignatureInvalid before numbering: later the seal would fail, with no way to send it back."""
        if state.stage is not DecisionStage.SIGNED or state.signed_paper is None:
            return
        Number(actor).require_permission(state, datetime.now(UTC))
        with self._paperwork.store.open(state.signed_paper.sha256) as content:
            found = self._paperwork.checker.examine(content.read())
        if not found.readable:  # it was readable when it was accepted, so the check broke off
            raise errors.CheckerBusy(variant="signatures_unchecked")
        found.check_signatures()

    async def _assign_decision_number(self, actor: Actor, key: str, state: Decision) -> Decision:
        """Assign a number and fill it into the PDF, resuming an interrupted attempt.

        Raises Unsettled if the numbered PDF is still missing, as when the store is full.
        """
        sent_act = SentAct(state.id, Number(actor), f"{key}:number")
        try:
            await self._sender.send_act(sent_act)
        except errors.WrongStage:
            # Numbered under another key; this request has made the workflow finish the PDF.
            if state.stage is DecisionStage.SIGNED:
                raise
        numbered: Decision = await run_in_threadpool(self._sender.load_case, sent_act)
        if numbered.numbered_paper is None:
            # Temporal repeats its result for the same update id, so retry under a new one.
            await self._sender.send_act(sent_act.with_fresh_update_id())
            numbered = await run_in_threadpool(self._sender.load_case, sent_act)
        if numbered.numbered_paper is None:
            raise errors.Unsettled()
        return numbered

    async def submit_sealed_pdf(
        self, actor: Actor, key: str, decision_id: str, document: DocumentReference, publish: bool
    ) -> Receipt:
        await run_in_threadpool(self._check_document_stored, document)
        sent_act = SentAct(decision_id, Issue(actor, document, publish), key)
        await run_in_threadpool(self.check_recipients, sent_act)
        return await self._sender.send_act(sent_act)

    # --- a test page ---------------------------------------------------------------------------

    async def sign_test_page(self, actor: Actor, key: str, bound: BoundCertificate, secret: str) -> Receipt:
        await self.check_signing_key_usable(actor.account_id, bound.holder, secret, datetime.now(UTC))
        wish = SigningWish(bound.holder, _get_signature_field_name(bound), datetime.now(UTC))
        page = await run_in_threadpool(self._paperwork.papers.lay_test, bound)
        signed = await run_in_threadpool(self._paperwork.signer.sign, page, wish, secret)
        return await self.verify_test_page(actor, key, bound, signed)

    async def verify_test_page(self, actor: Actor, key: str, bound: BoundCertificate, signed: bytes) -> Receipt:
        """Verify a signed test page like a decision, and record the test but not the page."""
        page = await run_in_threadpool(self._paperwork.papers.lay_test, bound)
        fingerprint = bound.certificate.fingerprint
        check = self._paperwork.checker.check_added
        await run_in_threadpool(check, page, signed, _get_signature_field_name(bound), (fingerprint,))
        record_test, act_id = self._certificates.note_tried, build_update_id(actor.account_id, key)
        return await run_in_threadpool(record_test, fingerprint, actor, act_id, datetime.now(UTC))

    def _sign_and_store_pdf(
        self, paper: DocumentReference | None, decision: Decision, wish: SigningWish, secret: str
    ) -> DocumentReference:
        if paper is None:
            raise errors.DocumentNotPrepared(title=decision.title)
        with self._paperwork.store.open(paper.sha256) as content:
            before = content.read()
        after = self._paperwork.signer.sign(before, wish, secret)
        name = f"{decision.id}-{wish.field_name.lower()}.pdf"
        return self._paperwork.store.put(io.BytesIO(after), PDF, name, wish.field_name.lower())

    def _check_document_stored(self, document: DocumentReference) -> None:
        if not self._paperwork.store.has(document.sha256):
            raise errors.DocumentMissing(sha256=document.sha256)
