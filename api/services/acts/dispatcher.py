"""The service layer for all acts, shared by the JSON routes and the pages."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from io import BytesIO
from pathlib import Path
from shutil import copyfileobj
from tempfile import NamedTemporaryFile
from typing import Any

from starlette.concurrency import run_in_threadpool
from temporalio.client import Client

from api.services.acts.openings import CaseOpener, derive_id_from_key
from api.services.acts.paper_entries import attach_scan, try_entry
from api.services.acts.printable_text import check_names, check_printable
from api.services.acts.signing import SigningActs
from api.services.files import FileAccess
from api.services.papers.samples import samples, try_template
from api.services.papers.sources import PaperSources
from api.services.queries.retention import keep_until, list_awaiting_handover
from api.services.temporal.repairs import Repairs
from api.services.temporal.sender import ActSender, SentAct
from api.services.temporal.starts import start_from
from api.services.visibility import (
    check_administers,
    check_visible,
    colleague,
    find_visible_nomination,
    may_read,
    own_subscription,
    visibility_of,
)
from suyton.adapters.documents.signing.appearance import Appearances
from suyton.adapters.documents.signing.binding import CertificateBinder
from suyton.adapters.documents.signing.certificates import parse_first_certificate
from suyton.adapters.documents.signing.trust import describe_authority
from suyton.adapters.payloads.cipher import Secrets
from suyton.adapters.persistence.database import Database
from suyton.adapters.webhooks import with_fresh_key
from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS, Actor, Assignment, PaperAssignment, Role
from suyton.domain.ballot.ballot import BallotReceipt, Choice, Choices
from suyton.domain.calendar import HANOI
from suyton.domain.decision import decision as drafting
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.requests import (
    ON_ISSUED,
    CorrectEntry,
    HandInSigned,
    IssueOnPaper,
    Number,
    OnDecision,
    Prepare,
    Reassign,
)
from suyton.domain.documents import DocumentReference, clean_name
from suyton.domain.errors import (
    ExemplarElsewhere,
    KeyFirst,
    NobodyAnswers,
    StaleRevision,
    Unknown,
)
from suyton.domain.event import check_types
from suyton.domain.exemplar.exemplar import exemplar_id
from suyton.domain.exemplar.requests import OnExemplar, OpenExemplar, TakeUpExemplar
from suyton.domain.movement.movement import LaunchMovement, Movement, OnMovement
from suyton.domain.names import KnownNames, is_same_name
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.requests import (
    Consult,
    DestroyDossier,
    RecordHigherDecision,
    ReturnForSupplement,
)
from suyton.domain.person import AdmitPerson, OnPerson, Person, RenamePerson, midnight
from suyton.domain.request import Request
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.requests import Register
from suyton.domain.rules.edition import Edition, find_edition_in_force
from suyton.domain.rules.terms import BaseWage, CommendationKind, UnitKind
from suyton.domain.sitting import people as sitting_people
from suyton.domain.sitting.requests import AddItems, RecordStandIn
from suyton.domain.subscription import ChangeKey, OnSubscription, Subscribe, Subscription
from suyton.domain.units.centre import (
    Centre,
    CentreStage,
    ChooseSigningMode,
    ContinueNumbers,
    DemandKeys,
    EnterAuthority,
    EnterOffice,
    FetchRevocations,
    FoundProvince,
    HandOver,
    OnCentre,
    OnOwnRules,
    UsePicture,
    UseTemplate,
)
from suyton.domain.units.kinds import check_is_for
from suyton.domain.units.organisation import Bloc, Unit, UnitEnding, UnitName
from suyton.ports import Paperwork, Rulebooks
from workflows.base.ids import update_id

WORKFLOW_NOUNS = frozenset({"nomination", "round", "sitting", "decision"})
_ENTERING = (Role.RECORDS_CLERK, Role.STANDING_OFFICER)


class Acts:
    """Performs acts, each under the caller's idempotency key.

    An act returns the receipt of its audit entry, and the same receipt on a retry. It raises a
    DomainError if refused, EngineAway if the outcome is unknown, or EnteredUntold if it is in the
    audit log but its workflow may not know.
    """

    def __init__(
        self,
        client: Client,
        database: Database,
        paperwork: Paperwork,
        rulebooks: Rulebooks,
        file_access: FileAccess,
        repairs: Repairs,
        papers: PaperSources,
        nudge: Callable[[], None],
        nudge_subscribed: Callable[[], None],
        closing: Secrets,
        binder: CertificateBinder,
        nudge_revocations: Callable[[], None],
    ) -> None:
        """Wire up the services.

        ``nudge`` wakes the turnout relay, and ``nudge_subscribed`` the starter of subscription
        workflows. ``closing`` encrypts secrets for the database.
        """
        self._database = database
        self._records = database.records
        self._units = database.units
        self._rulebooks = rulebooks
        self._file_access = file_access
        self._secrets = closing
        self._binder = binder
        self._nudge_revocations = nudge_revocations
        self._nudge = nudge
        self._nudge_subscribed = nudge_subscribed
        self._papers = papers
        self._sender = ActSender(client, database, repairs)
        self.openings = CaseOpener(
            self._sender,
            database,
            rulebooks,
            file_access,
            papers.office_of,
            papers.renderer.check_printable,
        )
        self.signing = SigningActs(
            self._sender,
            paperwork,
            database.certificates,
            database.read_papers,
            self._wages_of,
            database.laid_drafts.ways_of,
        )

    async def do(self, case_id: str, key: str, request: Request[Any]) -> Receipt:
        """Perform an act on an existing case, restarting its workflow if the case is closed."""
        request.procedure.check_proved(request.actor)
        sending = SentAct(case_id, request.with_content_sum(), key)
        request = await self._complete_request(sending)
        if request.procedure.noun in WORKFLOW_NOUNS:
            return await self._send_to_workflow(replace(sending, request=request))
        await run_in_threadpool(self._file_access.check_named, request.actor, request.attached)
        if isinstance(request, OnMovement):
            case = await run_in_threadpool(self._database.movements.movement, case_id)
            return await self._update_movement(case, key, request)
        if isinstance(request, OnExemplar):
            return await run_in_threadpool(self._do_on_exemplar, case_id, key, request)
        if isinstance(request, OnPerson):
            person = await run_in_threadpool(self._database.people.person, case_id)
            if request.actor.account_id not in {person.id, PROCESS.account_id}:
                check_administers(request.actor, person, datetime.now(UTC))
            return await self._update_person(person, key, request)
        if isinstance(request, OnCentre):
            return await self._do_on_province(sending, request)
        if isinstance(request, OnSubscription):
            own = partial(own_subscription, self._database, request.actor)
            subscription = await run_in_threadpool(own, case_id, datetime.now(UTC))
            return await self._update_subscription(subscription, key, request)
        raise TypeError(type(request).__name__)

    async def _do_on_province(self, sending: SentAct, request: OnCentre) -> Receipt:
        if isinstance(request, DemandKeys) and request.keyed_roles:
            await run_in_threadpool(self._check_has_key, request.actor)
        centre = await run_in_threadpool(self._centre, sending.case_id)
        await run_in_threadpool(self._validate_province_setting, centre, request)
        if isinstance(request, OnOwnRules):
            return await self._update_own_rules(sending, centre, request)
        receipt = await self._update_province(centre, sending.key, request)
        if isinstance(request, EnterAuthority | FetchRevocations):
            self._nudge_revocations()
        if isinstance(request, ChooseSigningMode):
            await run_in_threadpool(
                self._database.laid_drafts.refresh_draft_tasks, datetime.now(UTC)
            )
        return receipt

    async def _send_to_workflow(self, sending: SentAct) -> Receipt:
        stored, is_new = await run_in_threadpool(self._check_before_sending, sending)
        if stored and stored.is_closed:  # a long list may be about to reopen it
            await self._sender.wait_for_placing(sending)
            stored = await run_in_threadpool(self._sender.case, sending)
        if stored and stored.is_closed:
            return await self._restart_and_send(sending, stored)
        return await self._sender.act(sending, is_new=is_new)

    def _check_before_sending(
        self, sending: SentAct
    ) -> tuple[Nomination | BlocRound | Decision | None, bool]:
        """Check an act's files and text; return its case if restartable, and if the act is new.

        Raises DocumentMissing, Unknown, and for a new act SignUnprintable.
        """
        request = sending.request
        self._file_access.check_named(request.actor, request.attached)
        is_new = self._records.receipt(sending.chain, sending.id) is None
        if is_new:
            check_printable(self._papers.renderer.check_printable, request)
        wakes = request.procedure.noun in {"nomination", "round"} or isinstance(request, ON_ISSUED)
        return (self._sender.case(sending) if wakes else None), is_new

    async def _restart_and_send(
        self, sending: SentAct, stored: Nomination | BlocRound | Decision
    ) -> Receipt:
        if done := await self._sender.receipt(sending):
            return done
        sending.request.permit(stored, datetime.now(UTC))
        start = await run_in_threadpool(
            start_from, stored, self._records, self._rulebooks, woken=True
        )
        return await self._sender.start(sending, start)

    async def _complete_request(self, sending: SentAct) -> Request[Any]:
        """Validate the request against the database and add the data that its workflow needs."""
        match sending.request:
            case DestroyDossier() | RecordHigherDecision() as request:
                return await run_in_threadpool(self._with_earliest_day, sending, request)
            case ReturnForSupplement(reason="", to_bring=papers) as request if papers:
                named = self._papers.wording.say("vi", "to_bring.reason", papers=", ".join(papers))
                return replace(request, reason=named)
            case Consult() as request:
                done = await self._sender.receipt(sending)
                return await run_in_threadpool(self._with_agency, sending, request, done)
            case Register() as request:
                if await self._sender.receipt(sending) is None:
                    await run_in_threadpool(self._check_aims, sending, request)
            case RecordStandIn() as request:
                return await run_in_threadpool(self._with_stand_in, sending, request)
            case AddItems() as request:
                await run_in_threadpool(self._check_listable, sending, request)
                await self._sender.wait_for_placing(sending, request.nomination_ids)
            case HandOver() as request:
                return await run_in_threadpool(self._with_dossiers, sending.case_id, request)
            case OnDecision() as request:
                done = await self._sender.receipt(sending)
                return await run_in_threadpool(self._on_decision, sending, request, done)
        return sending.request

    def _on_decision(
        self, sending: SentAct, request: OnDecision, done: Receipt | None
    ) -> OnDecision:
        if done is None:
            self.signing.check_mode(sending)
        match request:
            case Reassign():
                return self._with_signer(sending, request, done)
            case IssueOnPaper() | CorrectEntry() if done is None:
                return self._complete_entry(self._sender.case(sending), request)
            case Prepare() | HandInSigned():
                return replace(request, base_wages=self._wages_of(self._sender.case(sending)))
            case Number():
                self.signing.check_before_numbering(request.actor, self._sender.case(sending))
        return request

    def _wages_of(self, decision: Decision) -> tuple[BaseWage, ...]:
        return self._rulebooks.in_force(decision.province_id).packs()[-1].base_wages

    def _with_dossiers(self, province_id: str, request: HandOver) -> HandOver:
        request.permit(self._centre(province_id), datetime.now(UTC))  # before revealing anything
        args = self._database, self._rulebooks, province_id, request.year
        today = datetime.now(HANOI).date()
        return replace(
            request, awaiting=tuple(one.chain for one in list_awaiting_handover(*args, today))
        )

    def _with_earliest_day(
        self, sending: SentAct, request: DestroyDossier | RecordHigherDecision
    ) -> DestroyDossier | RecordHigherDecision:
        """Add the day that bounds the act: the end of retention, or the date of the submission."""
        case: Nomination = self._sender.case(sending)
        if isinstance(request, DestroyDossier):
            return replace(request, keep_until=keep_until(case, self._rulebooks))
        # Read from the letter, since the first answer overwrites the nomination's own date.
        letter = self._records.decisions_by_id([case.decision_id]).get(case.decision_id)
        return replace(request, forwarded_on=letter.dated_on if letter else None)

    def _with_agency(self, sending: SentAct, request: Consult, done: Receipt | None) -> Consult:
        """Resolve the agency by id or name; an unknown agency keeps the given name."""
        now, units = datetime.now(UTC), self._records.units()
        called = request.agency_id
        found = next(
            (one for one in units if one.id == called or is_same_name(one.name, called)), None
        )
        agency = found.id if found else called
        name = self._records.unit(agency).name if found else called
        answers = self._database.accounts.staffed_scopes(Role.AGENCY_OFFICER, [agency], now)
        if done is None and not (answers or request.letter):
            request.permit(self._sender.case(sending), now)  # before revealing anything
            raise NobodyAnswers(agency=name)
        return replace(request, agency_id=agency, agency_name=name)

    def _check_aims(self, sending: SentAct, request: Register) -> None:
        """Raise AwardForOthers if the unit registers for an award not open to its kind."""
        round_, now = self._sender.case(sending), datetime.now(UTC)
        request.permit(round_, now)  # before revealing anything
        unit = self._records.unit_histories().of(request.unit_id)
        name, rulebook = unit.name_on(now.astimezone(HANOI).date()), self._rulebooks.of(round_)
        for award_id in request.award_ids:
            check_is_for(rulebook.award(award_id), unit, name)

    def _with_stand_in(self, sending: SentAct, request: RecordStandIn) -> RecordStandIn:
        sitting, now = self._sender.case(sending), datetime.now(UTC)
        # Check permission first, so that an unauthorised user learns nothing about accounts.
        request.permit(sitting, now)
        who = colleague(self._database, request.actor, request.account_id, now)
        sitting_people.check_appointed(sitting, who, now)
        return replace(request, name=who.name)

    def _check_listable(self, sending: SentAct, request: AddItems) -> None:
        """Raise Unknown unless all nominations belong to the sitting's province."""
        sitting = self._sender.case(sending)
        request.permit(sitting, datetime.now(UTC))  # before revealing anything
        self.openings.listed(request.nomination_ids, sitting.province_id)

    def _with_signer(self, sending: SentAct, request: Reassign, done: Receipt | None) -> Reassign:
        decision, now = self._sender.case(sending), datetime.now(UTC)
        if done is not None:
            # Already in the audit log, but the workflow may not know: send it again.
            return replace(
                request, signer_name=decision.signer_name, signer_role=decision.signer_role
            )
        request.permit(decision, now)
        named = colleague(self._database, request.actor, request.signer_id, now)
        signer = drafting.signer_of(named, decision.province_id, now)
        leave = self._database.register.assignment_for
        drafting.check_assigned(signer, leave(signer.account_id, decision.province_id, now))
        return replace(request, signer_name=signer.name, signer_role=signer.role)

    def preview_entry(self, decision: Decision, request: IssueOnPaper | CorrectEntry) -> Decision:
        """Return the decision as this paper entry would leave it. Raises as :meth:`do` would."""
        completed = self._complete_entry(decision, request)
        step = try_entry(self._papers, decision, completed, datetime.now(UTC))
        return self._database.paper_entries.preview(step)

    def _complete_entry(
        self, decision: Decision, request: IssueOnPaper | CorrectEntry
    ) -> IssueOnPaper | CorrectEntry:
        """Add who signed the sheet, their authority on that day, the base wages and the scan."""
        now = datetime.now(UTC)
        request.permit(decision, now)  # before revealing anything
        named = colleague(
            self._database, request.actor, request.signer_id or decision.signer_id, now
        )
        day = min(request.signed_on, now.astimezone(HANOI).date())
        signer = drafting.signer_on(named, decision.province_id, day)
        signed = replace(decision, signer_id=signer.account_id)
        assignment = self._database.register.assignment_on(signed, request.signed_on)
        wages = self._wages_of(decision)
        request = replace(request, signer=signer, assignment=assignment, base_wages=wages)
        prints = self._database.paper_entries.list_prints(decision.id)
        return attach_scan(self._file_access, decision, prints, request)

    # --- acts without a workflow ---

    async def cast(
        self,
        actor: Actor,
        key: str,
        ballot_id: str,
        choices: Choices,
        rest: Choice | None = None,
    ) -> BallotReceipt:
        """Cast a vote, stored only in the ballot box; raise as `BallotBox.cast` does."""
        done_as, now = update_id(actor.account_id, key), datetime.now(UTC)
        receipt = await run_in_threadpool(
            self._database.box.cast, ballot_id, actor, choices, done_as, now, rest
        )
        self._nudge()
        return receipt

    async def launch_movement(self, actor: Actor, key: str, wanted: LaunchMovement) -> Receipt:
        """Launch a movement in the actor's province."""
        now = datetime.now(UTC)
        await run_in_threadpool(self._file_access.check_named, actor, wanted.attached)
        where = self._find_managed_province(actor, now)
        return await self._update_movement(wanted.movement(*where, now), key, wanted)

    def _find_managed_province(self, actor: Actor, at: datetime) -> tuple[str, str]:
        """Return the ids of the province that the actor manages and of its standing body.

        Both are empty if there is none, which the domain then refuses.
        """
        held = {
            scope
            for role in (Role.STANDING_OFFICER, Role.ADMINISTRATOR)
            for scope in actor.scopes(role, at)
        }
        served = (
            (one.id, one.standing_body_id)
            for one in self._records.provinces()
            if held & {one.id, one.standing_body_id} and not one.merged_into
        )
        return next(served, ("", ""))

    async def _update_movement(self, case: Movement, key: str, request: OnMovement) -> Receipt:
        done_as, now = update_id(request.actor.account_id, key), datetime.now(UTC)
        rules = await run_in_threadpool(self._rulebooks.in_force, case.province_id)
        today = now.astimezone(HANOI).date()
        rulebook = rules.for_case(CommendationKind.MOVEMENT, today.year, today)
        do = self._database.movements.do
        return await run_in_threadpool(do, case, request, done_as, now, rulebook)

    async def open_exemplar(self, actor: Actor, key: str, wanted: OpenExemplar) -> Receipt:
        """Create an exemplary model from an awarded nomination."""
        return await self.do(exemplar_id(wanted.nomination_id), key, wanted)

    def _do_on_exemplar(self, id_: str, key: str, request: OnExemplar) -> Receipt:
        done_as, now = update_id(request.actor.account_id, key), datetime.now(UTC)
        visibility = visibility_of(self._records, request.actor, now)
        if isinstance(request, OpenExemplar):
            province_id = find_visible_nomination(
                self._records, visibility, request.nomination_id
            ).province_id
        else:
            model = self._records.exemplar(id_)
            is_known = may_read(visibility, model.unit_id) or model.published_on is not None
            check_visible(is_known, "exemplar", id_)
            province_id = model.province_id
        if isinstance(request, TakeUpExemplar) and request.unit_id not in self._records.units_of(
            [province_id]
        ):
            raise ExemplarElsewhere()
        rulebook = self._rulebooks.in_force(province_id).packs()[-1]
        return self._database.exemplars.do(id_, request, done_as, now, rulebook)

    def assign(
        self,
        actor: Actor,
        key: str,
        province_id: str,
        signer_id: str,
        period: tuple[datetime | None, datetime | None],
        paper: PaperAssignment | None = None,
        photos: Sequence[DocumentReference] = (),
    ) -> Receipt:
        """Delegate the Chairman's signing authority to somebody in the province.

        ``paper`` is a hand-signed assignment that his office enters, and ``photos`` are further
        pages of its scan. A period without a start begins on the paper's date, or now.
        """
        done_as, now = update_id(actor.account_id, key), datetime.now(UTC)
        offices = _ENTERING if paper else (Role.CHAIRMAN,)
        # Look up the account only for an authorised actor, so that others learn nothing.
        if any(actor.scopes(role, now) for role in offices):
            colleague(self._database, actor, signer_id, now)
            if paper and (pages := [one for one in (paper.scan, *photos) if one]):
                paper = replace(paper, scan=self._file_access.read_scan(actor, pages).document)
        id_ = derive_id_from_key(done_as, "a")
        start = period[0] or (midnight(paper.decided_on) if paper else None)
        if start is None:
            # A repeated request keeps the start that it was given at first.
            given = self._database.accounts.assignments(province_id)
            start = next((one.valid_from for one in given if one.id == id_), now)
        assignment = Assignment(id_, province_id, actor.account_id, signer_id, start, period[1])
        if paper:
            chairmen = self._database.accounts.holders({Role.CHAIRMAN}, province_id, now)
            chairman_id = next((one.id for one, _ in chairmen), "")
            assignment = replace(assignment, chairman_id=chairman_id, paper=paper)
        return self._database.accounts.assign(assignment, actor, done_as, now)

    async def admit_person(self, actor: Actor, key: str, wanted: AdmitPerson) -> Receipt:
        """Create an account in the administrator's province."""
        now = datetime.now(UTC)
        return await self._update_person(
            wanted.person(_administered_province(actor, now), now), key, wanted
        )

    async def _update_person(self, case: Person, key: str, request: OnPerson) -> Receipt:
        if isinstance(request, AdmitPerson | RenamePerson):
            await self._check_names(name=request.name)
        done_as, now = update_id(request.actor.account_id, key), datetime.now(UTC)
        rulebook, do = self._rulebooks.packs()[-1], self._database.people.do
        return await run_in_threadpool(do, case, request, done_as, now, rulebook)

    async def _check_names(self, **names: str) -> None:
        """Refuse a name that papers could not render, which would block signing."""
        await run_in_threadpool(check_names, self._papers.renderer.check_name, **names)

    def _check_picture(self, picture: DocumentReference | None) -> None:
        """Test-render a PNG as a signature would. The request itself refuses other file types."""
        if picture is None or picture.media_type != "image/png":
            return
        with (
            self._papers.store.open(picture.sha256) as content,
            NamedTemporaryFile(suffix=".png") as file,
        ):
            copyfileobj(content, file)
            file.flush()
            Appearances(system_fonts=False).check_picture(Path(file.name))

    def _check_has_key(self, actor: Actor) -> None:
        """Raise KeyFirst unless the actor has a passkey, so that nobody locks everyone out."""
        if not self._database.passkeys.has(actor.account_id):
            raise KeyFirst()

    def _centre(self, province_id: str) -> Centre:
        province, now = self._records.province(province_id), datetime.now(UTC)
        if province.id != province_id:
            raise Unknown(noun="province", id=province_id)
        council = self._database.accounts.council(province.council_id, now)
        rules = self._database.rulebooks.own(province_id)
        return Centre(province, council, CentreStage.STANDING, now, rules=rules)

    def _validate_province_setting(self, case: Centre, request: OnCentre) -> None:
        """Validate a province's setting before storing it, rendering samples if it affects papers."""
        province_id, now = case.province.id, datetime.now(UTC)
        request.permit(case, now)  # render nothing for an unauthorised user
        match request:
            case EnterOffice():
                samples(self._papers, province_id, request, now)
            case UseTemplate(draft=draft, template=DocumentReference() as template):
                try_template(self._papers, province_id, draft, template)
            case UsePicture(holder=holder):
                if holder != seal_holder_id(province_id):
                    check_administers(request.actor, self._database.people.person(holder), now)
                self._check_picture(request.picture)
            case ContinueNumbers():
                if request.symbol not in self._papers.office_of(province_id).symbols:
                    raise Unknown(noun="series", id=request.symbol)

    async def found_province(self, actor: Actor, key: str, wanted: FoundProvince) -> Receipt:
        """Create a province in a new database, for the holder of the first invitation link."""
        await run_in_threadpool(check_printable, self._papers.renderer.check_name, wanted)
        return await self._update_province(wanted.centre(datetime.now(UTC)), key, wanted)

    async def _update_own_rules(
        self, sending: SentAct, case: Centre, request: OnOwnRules
    ) -> Receipt:
        """Change one of the province's own rules, if national law allows it."""
        if done := await self._sender.receipt(sending):
            return done
        before, after = await run_in_threadpool(self.outlook, case.province.id, request)
        named = replace(request, editions=(before.id, after.id))
        try:
            return await self._update_province(case, sending.key, named)
        except StaleRevision:
            # Another rule was set concurrently; retry, as the two may be compatible.
            return await self.do(sending.case_id, sending.key, request)

    def outlook(self, province_id: str, request: OnOwnRules) -> tuple[Edition, Edition]:
        """Return the editions of the rules for a case opened today, before and after the act.

        Raises the DomainError that would refuse the act.
        """
        case, now = self._centre(province_id), datetime.now(UTC)
        request.permit(case, now)
        today = now.astimezone(HANOI).date()
        own = request.change(case.rules).state
        before = self._rulebooks.in_force(province_id)
        after = self._rulebooks.proposed(province_id, own, today)
        return find_edition_in_force(before.editions(), today), find_edition_in_force(
            after.editions(), today
        )

    async def _update_province(self, case: Centre, key: str, request: OnCentre) -> Receipt:
        done_as, now = update_id(request.actor.account_id, key), datetime.now(UTC)
        rulebook, do = self._rulebooks.packs()[-1], self._database.centres.do
        return await run_in_threadpool(do, case, request, done_as, now, rulebook)

    async def subscribe(self, actor: Actor, key: str, wanted: Subscribe) -> Receipt:
        """Create a webhook subscription to the events of the administrator's province."""
        check_types(wanted.types)
        done_as, now = update_id(actor.account_id, key), datetime.now(UTC)
        case = wanted.subscription(
            derive_id_from_key(done_as, "s"), _administered_province(actor, now), now
        )
        return await self._update_subscription(case, key, wanted)

    async def _update_subscription(
        self, case: Subscription, key: str, request: OnSubscription
    ) -> Receipt:
        done_as, now = update_id(request.actor.account_id, key), datetime.now(UTC)
        if isinstance(request, Subscribe | ChangeKey):
            request = with_fresh_key(request, self._secrets)
        rulebook, do = self._rulebooks.packs()[-1], self._database.subscriptions.do
        receipt = await run_in_threadpool(do, case, request, done_as, now, rulebook)
        self._nudge_subscribed()
        return receipt

    async def bind_certificate(
        self, actor: Actor, key: str, holder: str, content: bytes, file: str
    ) -> Receipt:
        """Bind a signing certificate to a person or to the office's seal."""
        done_as, now = update_id(actor.account_id, key), datetime.now(UTC)
        province_id = _administered_province(actor, now)
        if province_id and holder != seal_holder_id(
            province_id
        ):  # reveal accounts to administrators only
            person = await run_in_threadpool(self._database.people.person, holder)
            check_administers(actor, person, now)
        bound = BoundCertificate(holder, province_id, parse_first_certificate(content, file), now)
        return await self._binder.bind(bound, content, actor, done_as)

    async def enter_authority(self, actor: Actor, key: str, content: bytes, name: str) -> Receipt:
        """Store a trusted certificate authority, or its revocation list.

        Raises AuthorityUnreadable, and as :meth:`do` does.
        """
        known = await run_in_threadpool(describe_authority, content, name)
        now, name = datetime.now(UTC), clean_name(name)
        stored = await run_in_threadpool(
            self._papers.store.put, BytesIO(content), "application/octet-stream", name, "authority"
        )
        await run_in_threadpool(self._database.handed_in.note, stored, actor.account_id, name, now)
        until = known.valid_to.isoformat() if known.valid_to else ""
        entered = EnterAuthority(actor, stored, known.place, known.issuer, until)
        return await self.do(_administered_province(actor, now), key, entered)

    def end_certificate(self, actor: Actor, key: str, fingerprint: str, reason: str) -> Receipt:
        """Unbind a certificate, so that it can no longer sign."""
        return self._database.certificates.unbind(fingerprint, *_done_by(actor, key), reason)

    async def found_unit(
        self,
        actor: Actor,
        key: str,
        name: str,
        short_name: str,
        decision_number: str,
        kind: UnitKind | None = None,
    ) -> Receipt:
        """Create a unit, deriving its id from its name."""
        province_id, _ = await run_in_threadpool(
            self._find_managed_province, actor, datetime.now(UTC)
        )
        units = await run_in_threadpool(self._records.unit_histories)
        unit_ids = await run_in_threadpool(self._records.list_administered_units, province_id)
        own = {one: units.of(one).every_name for one in unit_ids}
        unit_id = KnownNames(own).find_code(name, units.by_id, province_id)
        unit = Unit(unit_id, name, short_name, province_id, kind)
        return await self.found_units(actor, key, [unit], decision_number)

    async def found_units(
        self, actor: Actor, key: str, units: Sequence[Unit], decision_number: str
    ) -> Receipt:
        """Create units with given ids, all or none, and return the last one's receipt."""
        await run_in_threadpool(check_printable, self._papers.renderer.check_name, units)
        await self._check_names(decision_number=decision_number)
        done_by = _done_by(actor, key)
        return await run_in_threadpool(self._units.found, units, decision_number, *done_by)

    async def classify_unit(self, actor: Actor, key: str, unit_id: str, kind: UnitKind) -> Receipt:
        """Set a unit's kind."""
        return await run_in_threadpool(self._units.classify, unit_id, kind, *_done_by(actor, key))

    async def found_bloc(self, actor: Actor, key: str, name: str) -> Receipt:
        """Create a bloc, deriving its id from its name."""
        await self._check_names(name=name)
        done_as, now = update_id(actor.account_id, key), datetime.now(UTC)
        province_id, _ = await run_in_threadpool(self._find_managed_province, actor, now)
        blocs = {one.id: (one.name,) for one in await run_in_threadpool(self._records.blocs)}
        bloc_ids = await run_in_threadpool(self._records.list_administered_blocs, province_id)
        own = {one: blocs[one] for one in bloc_ids}
        bloc = Bloc(KnownNames(own).find_code(name, blocs, province_id), name, province_id)
        return await run_in_threadpool(self._units.found_bloc, bloc, actor, done_as, now)

    async def rename_unit(self, actor: Actor, key: str, unit_id: str, name: UnitName) -> Receipt:
        """Record a unit's new name."""
        await run_in_threadpool(check_printable, self._papers.renderer.check_name, name)
        return await run_in_threadpool(self._units.rename, unit_id, name, *_done_by(actor, key))

    async def respell_unit(
        self, actor: Actor, key: str, unit_id: str, name: str, short_name: str
    ) -> Receipt:
        """Correct a typing mistake in a unit's name."""
        await self._check_names(name=name, short_name=short_name)
        done_by = _done_by(actor, key)
        return await run_in_threadpool(self._units.respell, unit_id, name, short_name, *done_by)

    async def end_unit(
        self,
        actor: Actor,
        key: str,
        unit_id: str,
        ending: UnitEnding,
        expected_revision: int | None = None,
    ) -> Receipt:
        """Record a unit's merger, or its dissolution if there is no successor."""
        await self._check_names(decision_number=ending.decision_number)
        done_by = _done_by(actor, key)
        return await run_in_threadpool(
            self._units.end, unit_id, ending, *done_by, expected_revision
        )

    async def rotate_bloc(
        self,
        actor: Actor,
        key: str,
        bloc_id: str,
        year: int,
        leaders: tuple[str, str],
        members: tuple[str, ...] = (),
    ) -> Receipt:
        """Set a bloc's leaders and members for a year."""
        done_by = _done_by(actor, key)
        return await run_in_threadpool(
            self._units.rotate, bloc_id, year, leaders, *done_by, members
        )


def _done_by(actor: Actor, key: str) -> tuple[Actor, str, datetime]:
    """Return the actor, the act's audit log key and the current time."""
    return actor, update_id(actor.account_id, key), datetime.now(UTC)


def _administered_province(actor: Actor, at: datetime) -> str:
    """Return the province that the actor administers, or "", which the domain refuses."""
    return next(iter(actor.scopes(Role.ADMINISTRATOR, at)), "")
