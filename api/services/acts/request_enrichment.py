"""Adds database facts to requests, since a workflow cannot query the database itself."""

from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any

from api.services.acts.current_members import ACTS_THAT_READ_MEMBERS, CurrentMembers
from api.services.acts.list_case_builder import ListCaseBuilder
from api.services.acts.paper_entries import attach_scan_and_print_version, dry_run_paper_issue_or_correction
from api.services.acts.round_facts import add_round_facts
from api.services.acts.signing import SigningActs
from api.services.acts.sitting_facts import SittingVote, add_sitting_facts
from api.services.files import FileAccess
from api.services.list_rules import list_case_rules
from api.services.papers.dependencies import PaperSources
from api.services.queries.retention import get_retention_end_date
from api.services.temporal.act_sender import ActSender, SentAct
from api.services.visibility import load_colleague_as_actor
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.accounts.procedure import PersonStage
from suyton.domain.audit import Receipt
from suyton.domain.authority import Role
from suyton.domain.calendar import to_local_date
from suyton.domain.decision.requests import (
    CorrectEntry,
    HandInSigned,
    IssueOnPaper,
    Number,
    OnDecision,
    OnReview,
    Prepare,
    Reassign,
)
from suyton.domain.decision.signers import check_signer_has_authority, get_current_signer, get_signer_on_date
from suyton.domain.decision.state import Decision
from suyton.domain.errors import AgencyHasNoAccount, DomainError, StandInNotAppointed
from suyton.domain.names import is_same_name
from suyton.domain.nomination import receipt_date as day_of_receipt
from suyton.domain.nomination.history.dossier_versions import sort_dossier_versions
from suyton.domain.nomination.opinions import ANSWER_TAGS, ScanUse
from suyton.domain.nomination.requests import (
    AnswerComplaint,
    AnswerConsultation,
    Consult,
    CorrectSpelling,
    DestroyDossier,
    OnNomination,
    RecordHigherDecision,
    Resubmit,
    ReturnForSupplement,
    SetDayOfReceipt,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import Request
from suyton.domain.round.requests import Register
from suyton.domain.round.state import BlocRound
from suyton.domain.rules import list_rules
from suyton.domain.rules.award_rules import BaseWage
from suyton.domain.sitting.requests import AddItems, ConfirmPaperCount, EnterPaperCount, RecordPresence, RecordStandIn
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.kinds import check_award_open_to_unit
from suyton.ports import Rulebooks


def list_base_wages(rulebooks: Rulebooks, decision: Decision) -> tuple[BaseWage, ...]:
    return rulebooks.in_force(decision.province_id).packs()[-1].base_wages


@dataclass
class RequestEnricher:
    database: Database
    rulebooks: Rulebooks
    file_access: FileAccess
    papers: PaperSources
    sender: ActSender
    list_case_builder: ListCaseBuilder
    signing: SigningActs

    async def enrich_request(self, act: SentAct) -> Request[Any]:
        """Validate the request against the database and add the data that its workflow needs."""
        act = replace(act, request=await self._add_current_members(act))
        match act.request:
            case OnNomination():
                return await self._enrich_nomination_request(act)
            case Register() as request if await self.sender.find_receipt_async(act) is None:
                await run_in_threadpool(self._check_awards_open_to_unit, act, request)
            case RecordStandIn() | RecordPresence() | EnterPaperCount() | ConfirmPaperCount() as request:
                return await run_in_threadpool(self._enrich_sitting_request, act, request)
            case AddItems() as request:
                request_with_rules = await run_in_threadpool(self._add_rules_of_items, act, request)
                await self.sender.wait_for_pending_updates(act, request.nomination_ids)
                return request_with_rules
            case OnDecision() as request:
                return await run_in_threadpool(self._enrich_decision_request, act, request)
        return act.request

    async def _enrich_nomination_request(self, act: SentAct) -> Request[Any]:
        match act.request:
            case DestroyDossier() | RecordHigherDecision() as request:
                return await run_in_threadpool(self._add_retention_or_forwarding_date, act, request)
            case ReturnForSupplement(reason="", to_bring=papers) as request if papers:
                reason = self.papers.wording.format_message("vi", "retold.papers_to_bring", papers=", ".join(papers))
                return replace(request, reason=reason)
            case SetDayOfReceipt() | Resubmit() as request if await self.sender.find_receipt_async(act) is None:
                return await run_in_threadpool(self._enrich_from_audit_log, act, request)
            case AnswerConsultation() | AnswerComplaint(upheld=True) as request:
                return await run_in_threadpool(self._enrich_answer, act, request)
            case CorrectSpelling() as request:
                return await run_in_threadpool(self._add_name_on_record, act, request)
            case Consult() as request:
                receipt = await self.sender.find_receipt_async(act)
                return await run_in_threadpool(self._resolve_consulted_agency, act, request, receipt)
        return act.request

    async def _add_current_members(self, act: SentAct) -> Request[Any]:
        if not isinstance(act.request, ACTS_THAT_READ_MEMBERS):
            return act.request
        case = await run_in_threadpool(self.sender.load_case, act)
        if isinstance(case, BlocRound):
            request = await run_in_threadpool(add_round_facts, self.database, self.rulebooks, case, act.request)
            act = replace(act, request=request)

        members = CurrentMembers(self.database, datetime.now(UTC))
        add_members = members.add_to_sitting_act if isinstance(case, Sitting) else members.add_to_round_act
        try:
            return await run_in_threadpool(add_members, case, act.request)
        except DomainError:
            if await self.sender.find_receipt_async(act) is None:
                raise
            return act.request  # a retry of an act that is recorded

    def _add_name_on_record(self, act: SentAct, request: CorrectSpelling) -> CorrectSpelling:
        case = self.database.case_queries.get_nomination(act.case_id)
        return replace(request, name_on_record=self.database.subject_records.current_names([case]).get(case.id))

    def _enrich_decision_request(self, act: SentAct, request: OnDecision) -> OnDecision:
        decision, receipt = self.signing.load_and_check(act)
        match request:
            case OnReview() if receipt is None:
                request.require_permission(decision, datetime.now(UTC))
                self.database.unsigned_drafts.check_reviewing_body_listed(decision)
            case Reassign():
                return self._check_and_add_new_signer(decision, request, receipt)
            case IssueOnPaper() | CorrectEntry() if receipt is None:
                return self._add_signer_wages_and_scan(decision, request)
            case Prepare() | HandInSigned():
                return replace(request, base_wages=list_base_wages(self.rulebooks, decision))
            case Number():
                self.signing.check_signature_still_valid(request.actor, decision)
        return request

    def _add_retention_or_forwarding_date(
        self, act: SentAct, request: DestroyDossier | RecordHigherDecision
    ) -> DestroyDossier | RecordHigherDecision:
        """Add the end of retention to `DestroyDossier`, or the submission letter's date to `RecordHigherDecision`."""
        case: Nomination = self.sender.load_case(act)
        if isinstance(request, DestroyDossier):
            return replace(request, keep_until=get_retention_end_date(case, self.rulebooks))
        # Read from the letter, since the first answer overwrites the nomination's own date.
        letter = self.database.case_queries.find_decisions_by_id([case.decision_id]).get(case.decision_id)
        return replace(request, forwarded_on=letter.dated_on if letter else None)

    def _enrich_from_audit_log(self, act: SentAct, request: SetDayOfReceipt | Resubmit) -> Request[Any]:
        if isinstance(request, SetDayOfReceipt):
            return self._add_rules_for_day_of_receipt(act, request)
        return self._add_current_files(act, request) if request.remove else request

    def _add_current_files(self, act: SentAct, request: Resubmit) -> Resubmit:
        case: Nomination = self.sender.load_case(act)
        versions = sort_dossier_versions(case, self.database.case_queries.list_chain_entries(case.chain))
        return replace(request, current_files=versions.sent_by_unit)

    def _add_rules_for_day_of_receipt(self, act: SentAct, request: SetDayOfReceipt) -> SetDayOfReceipt:
        """Add the case's original rules and arrival time to a request that sets its day of receipt.

        For a case outside a round, also add the rules that will apply: the national rules of the new day, with the
        provincial rules that the case began with.
        """
        case = self.sender.load_case(act)
        now = datetime.now(UTC)
        request.require_permission(case, now)  # before revealing anything
        day_of_receipt.check_day_of_receipt(case, request.received_on, now)

        entries = self.database.case_queries.map_entries_by_chain([case.chain], day_of_receipt.RECEIPT_HISTORY_TAGS)
        beginning = day_of_receipt.read_original_rules_and_arrival(case, entries.get(case.chain, ()))
        if case.round_id:
            return replace(request, beginning=beginning)

        sha256 = beginning.pack_sha256 or self.rulebooks.read(case.province_id, beginning.pack_id)[0].sha256
        case_with_original_rules = replace(case, pack_id=beginning.pack_id, pack_sha256=sha256)
        rules = self.rulebooks.select_for_day_of_receipt(case_with_original_rules, request.received_on)
        return replace(request, beginning=beginning, rules=rules.only([case.award_id]))

    def _enrich_answer(self, act: SentAct, request: AnswerConsultation | AnswerComplaint) -> Request[Any]:
        if isinstance(request, AnswerComplaint):
            return self._add_needs_appraisal_flag(act, request)
        return self._add_earlier_uses_of_scan(request)

    def _add_needs_appraisal_flag(self, act: SentAct, request: AnswerComplaint) -> AnswerComplaint:
        case = self.sender.load_case(act)
        try:
            step = request.validate_and_apply(case, request.to_act(act.id, datetime.now(UTC)), self.rulebooks.of(case))
        except DomainError:
            return request  # the workflow refuses it, or it is a retry of an answer that is recorded
        return replace(request, needs_appraisal=self.database.complaints.needs_new_appraisal(case, step))

    def _add_earlier_uses_of_scan(self, request: AnswerConsultation) -> AnswerConsultation:
        if request.paper is None:
            return request
        entries = self.database.case_queries.list_entries_with_file(request.paper.sha256, ANSWER_TAGS)
        return replace(request, scan_uses=tuple(dict.fromkeys(map(ScanUse.from_entry, entries))))

    def _resolve_consulted_agency(self, act: SentAct, request: Consult, receipt: Receipt | None) -> Consult:
        """Resolve the agency by id or name; an unknown agency keeps the given name."""
        now = datetime.now(UTC)
        units = self.database.case_queries.list_units()
        id_or_name = request.agency_id
        matching_units = (unit for unit in units if unit.id == id_or_name or is_same_name(unit.name, id_or_name))
        agency = next(matching_units, None)
        agency_id = agency.id if agency else id_or_name
        agency_name = self.database.case_queries.get_unit(agency_id).name if agency else id_or_name

        has_officer = bool(self.database.accounts.list_staffed_scopes(Role.AGENCY_OFFICER, [agency_id], now))
        is_retry = receipt is not None
        if not is_retry and not (has_officer or request.letter):
            request.require_permission(self.sender.load_case(act), now)  # before revealing anything
            raise AgencyHasNoAccount(agency=agency_name)
        return replace(request, agency_id=agency_id, agency_name=agency_name)

    def _check_awards_open_to_unit(self, act: SentAct, request: Register) -> None:
        """Raise AwardForOthers if the unit registers for an award not open to its kind."""
        round_ = self.sender.load_case(act)
        now = datetime.now(UTC)
        request.require_permission(round_, now)  # before revealing anything
        unit = self.database.case_queries.get_unit_histories().get_history(request.unit_id)
        name = unit.name_on(to_local_date(now))
        rulebook = self.rulebooks.of(round_)
        for award_id in request.award_ids:
            check_award_open_to_unit(rulebook.award(award_id), unit, name)

    def _enrich_sitting_request(self, act: SentAct, request: RecordStandIn | SittingVote) -> Request[Any]:
        if isinstance(request, RecordStandIn):
            return self._add_stand_in_name(act, request)
        return add_sitting_facts(self.database, self.sender.load_case(act), request)

    def _add_stand_in_name(self, act: SentAct, request: RecordStandIn) -> RecordStandIn:
        sitting = self.sender.load_case(act)
        now = datetime.now(UTC)
        # Check permission first, so that an unauthorised user learns nothing about accounts.
        request.require_permission(sitting, now)
        stand_in = load_colleague_as_actor(self.database, request.actor, request.account_id, now)
        if self.database.people.get_person(request.account_id).stage is PersonStage.GONE:
            raise StandInNotAppointed(name=stand_in.name)
        return replace(request, name=stand_in.name)

    def _add_rules_of_items(self, act: SentAct, request: AddItems) -> AddItems:
        """Add the nominations' rules; raise Unknown unless all belong to the sitting's province, or MixedRules."""
        sitting = self.sender.load_case(act)
        request.require_permission(sitting, datetime.now(UTC))  # before revealing anything
        nominations = self.list_case_builder.get_nominations_in_order(request.nomination_ids, sitting.province_id)
        rules = list_case_rules(self.rulebooks, nominations)
        list_rules.check_can_share_sitting(rules)
        return replace(
            request,
            rulebook=list_rules.build_sitting_rulebook(rules).only(nomination.award_id for nomination in nominations),
        )

    def _check_and_add_new_signer(self, decision: Decision, request: Reassign, receipt: Receipt | None) -> Reassign:
        now = datetime.now(UTC)
        if receipt is not None:
            # Already in the audit log, but the workflow may not know: send it again.
            return replace(request, signer_name=decision.signer_name, signer_role=decision.signer_role)

        request.require_permission(decision, now)
        account = load_colleague_as_actor(self.database, request.actor, request.signer_id, now)
        signer = get_current_signer(account, decision.province_id, now)
        find_assignment = self.database.cases.assignment_for
        check_signer_has_authority(signer, find_assignment(signer.account_id, decision.province_id, now))
        return replace(request, signer_name=signer.name, signer_role=signer.role)

    def preview_paper_entry(self, decision: Decision, request: IssueOnPaper | CorrectEntry) -> Decision:
        """Return the decision as it would be after this paper entry; raise any error that the act would raise."""
        full_request = self._add_signer_wages_and_scan(decision, request)
        step = dry_run_paper_issue_or_correction(self.papers, decision, full_request, datetime.now(UTC))
        return self.database.paper_entries.dry_run_paper_decision_step(step)

    def _add_signer_wages_and_scan(
        self, decision: Decision, request: IssueOnPaper | CorrectEntry
    ) -> IssueOnPaper | CorrectEntry:
        """Add who signed the paper, their signing authority on that day, the base wages and the scan."""
        now = datetime.now(UTC)
        request.require_permission(decision, now)  # before revealing anything

        account = load_colleague_as_actor(self.database, request.actor, request.signer_id or decision.signer_id, now)
        day = min(request.signed_on, to_local_date(now))
        signer = get_signer_on_date(account, decision.province_id, day)
        decision_with_signer = replace(decision, signer_id=signer.account_id)
        assignment = self.database.cases.assignment_on(decision_with_signer, request.signed_on)

        wages = list_base_wages(self.rulebooks, decision)
        request = replace(request, signer=signer, assignment=assignment, base_wages=wages)
        prints = self.database.paper_entries.list_prints(decision.id)
        return attach_scan_and_print_version(self.file_access, decision, prints, request)
