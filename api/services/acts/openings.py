"""The acts that open a case: a nomination, a round, a sitting or a decision.

Each builds the case from the request and the database, then checks its first act with the domain,
so that no workflow starts for an act that would be refused.
"""

import secrets
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime
from functools import partial
from uuid import NAMESPACE_URL, uuid5

from api.services.acts.printable_text import check_printable
from api.services.acts.proposal_defaults import fill_proposal_defaults
from api.services.files import FileAccess
from api.services.temporal.sender import ActSender, SentAct
from api.services.temporal.starts import WorkflowStart
from api.services.visibility import colleague
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.decision import decision
from suyton.domain.decision.citing import follow_grant
from suyton.domain.decision.decision import (
    Decision,
    recipients_of,
)
from suyton.domain.decision.issue import ALPHABET, LENGTH
from suyton.domain.decision.requests import NamedCases, check_named
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import (
    DomainError,
    NoCandidates,
    RoundExists,
    Unknown,
    WrongStage,
)
from suyton.domain.nomination.candidature import (
    Candidature,
    check_dated,
    resolve_candidature_route,
    with_achievement,
)
from suyton.domain.nomination.nomination import Nomination, check_dossier
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import Propose, already_proposed_error
from suyton.domain.openings import (
    Cancellation,
    Convening,
    Correction,
    Drafting,
    Granting,
    Opening,
    YearWithPlan,
    YearWithScores,
)
from suyton.domain.procedure import Act
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound, RoundStage
from suyton.domain.round.plan import rules_of_year
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting import items as sitting_items
from suyton.domain.units.blocs import active_members
from suyton.domain.units.kinds import check_is_for
from suyton.domain.units.organisation import Province
from suyton.papers.merits import merit_of
from suyton.papers.office import IssuingOffice
from suyton.ports import Rulebooks
from workflows.base.ids import update_id
from workflows.messages import AnyCase, DecisionCase, NominationCase, RoundCase, SittingCase


def choose_nomination_rulebook(
    rulebooks: Rulebooks, wanted: Candidature, where: BlocRound | Province, received_on: date
) -> Rulebook:
    """Choose a nomination's rulebook: its round's if it has one, else by its own dates."""
    if isinstance(where, BlocRound):
        return rulebooks.of(where)
    return rulebooks.in_force(where.id).for_case(wanted.kind, wanted.year, received_on)


def draft_nomination(
    wanted: Candidature, where: BlocRound | Province, rulebook: Rulebook, now: datetime
) -> Nomination:
    """Build a nomination's initial state, in a round or directly at the province."""
    first, last = wanted.period
    if isinstance(where, BlocRound):
        bloc_id, province_id = where.bloc_id, where.province_id
    else:
        bloc_id, province_id = "", where.id
    return Nomination(
        id=wanted.nomination_id,
        round_id=wanted.round_id,
        bloc_id=bloc_id,
        province_id=province_id,
        standing_body_id=where.standing_body_id,
        unit_id=wanted.unit_id,
        unit_name=wanted.unit_id,
        award_id=wanted.award_id,
        year=wanted.year,
        pack_id=rulebook.pack_id,
        pack_sha256=rulebook.pack_sha256,
        pack_reason=rulebook.chosen_because,
        stage=NominationStage.NEW,
        stage_since=now,
        kind=wanted.kind,
        subject_kind=wanted.subject_kind,
        subject_id=wanted.subject_id,
        subject_name=wanted.subject_name,
        occupation=wanted.occupation,
        ground_id=wanted.ground_id,
        achievement_id=wanted.achievement_id,
        achievement_name=wanted.achievement_name,
        rewards_year=rulebook.rewards_year(wanted.award_id, wanted.kind),
        shares_initiatives_with=rulebook.shares_initiatives(wanted.award_id),
        initiatives=wanted.initiatives,
        achieved_from=first,
        achieved_to=last,
        particulars=wanted.particulars,
    )


class CaseOpener:
    """Opens cases. A repeated request refers to the same case."""

    def __init__(
        self,
        engine: ActSender,
        database: Database,
        rulebooks: Rulebooks,
        file_access: FileAccess,
        office_of: Callable[[str], IssuingOffice],
        check_sign: Callable[[str], None],
    ) -> None:
        """Wire up the services. ``check_sign`` raises SignUnprintable for unprintable text."""
        self._sender = engine
        self._database = database
        self._records = database.records
        self._rulebooks = rulebooks
        self._file_access = file_access
        self._office_of = office_of
        self._check_printable = partial(check_printable, check_sign)

    # --- a nomination --------------------------------------------------------------------------

    async def propose(
        self,
        actor: Actor,
        key: str,
        candidature: Candidature,
        summary: str,
        dossier: Sequence[DocumentReference],
        *,
        unsaid: Collection[str] = (),
    ) -> Receipt:
        """Propose a nomination, or propose it again after a withdrawal.

        ``unsaid`` names omitted fields, which :func:`api.services.acts.proposal_defaults.fill_proposal_defaults` fills in.

        Raises:
            AlreadyProposed, DossierIncomplete, DocumentMissing, NotAMember, and the errors of
                :func:`suyton.domain.nomination.nomination.resolve_candidature_route`.
            UnitNeeded, BlocTakesNone: an omitted field cannot be inferred.
        """
        request = Propose(actor, summary, tuple(dossier)).with_content_sum(candidature)
        if unsaid and not (candidature.unit_id and (candidature.round_id or candidature.year)):
            # On a retry the defaults may give another year or round, so look for the receipt first.
            done_as = actor.account_id, update_id(actor.account_id, key), request.asked
            if done := await run_in_threadpool(self._records.receipt_anywhere, *done_as):
                return done
        candidature = await run_in_threadpool(self._complete, actor, candidature, unsaid)
        sending = SentAct(candidature.nomination_id, request, key)
        return await self._start(
            sending, "NominationWorkflow", lambda: self._nomination(request, candidature)
        )

    def _complete(
        self, actor: Actor, candidature: Candidature, unsaid: Collection[str]
    ) -> Candidature:
        """Fill in omitted fields and the recorded achievement.

        Raises AchievementUnknown, NoAchievementYet, and as :func:`fill_proposal_defaults` does.
        """
        if unsaid:
            with self._database.read_snapshot():
                candidature = fill_proposal_defaults(
                    self._database, self._rulebooks, actor, candidature, unsaid
                )
        if not candidature.achievement_id and not candidature.achievement_name:
            return candidature
        return with_achievement(candidature, self._records.achievements_of(candidature.unit_id))

    def _nomination(self, request: Propose, candidature: Candidature) -> NominationCase:
        case = self.build_nomination_case(request, candidature)
        rule = case.rulebook.award(candidature.award_id)
        check_dossier(rule, request.dossier, candidature.kind, candidature.ground_id)
        self._file_access.check_named(request.actor, request.dossier)
        return case

    def before_sending(
        self, actor: Actor, wanted: Candidature, summary: str, *, unsaid: Collection[str] = ()
    ) -> Nomination:
        """Build an unsent nomination for rendering its papers; raise as :meth:`propose` does."""
        request = Propose(actor, summary)
        draft = self.build_nomination_case(
            request, self._complete(actor, wanted, unsaid)
        ).nomination
        return replace(draft, summary=summary)

    def build_nomination_case(self, request: Propose, wanted: Candidature) -> NominationCase:
        """Build and validate a new case, except for its dossier; raise as :meth:`propose` does."""
        self._check_printable(request, wanted)
        now = datetime.now(UTC)
        round_ = self._records.round(wanted.round_id) if wanted.round_id else None
        if round_ is not None:
            wanted = replace(wanted, year=round_.year)
        received_on = now.astimezone(HANOI).date()
        check_dated(wanted, received_on)
        where = round_ or self._records.province_of(wanted.unit_id)
        rulebook = choose_nomination_rulebook(self._rulebooks, wanted, where, received_on)
        draft = draft_nomination(wanted, where, rulebook, now)
        request.permit(draft, now)
        route = resolve_candidature_route(wanted, rulebook.award(wanted.award_id))
        self._check_not_proposed(draft.id, request, now)
        units = self._records.unit_histories()
        units.check_active(wanted.unit_id, received_on)
        name = units.of(wanted.unit_id).name_on(received_on)
        check_is_for(rulebook.award(wanted.award_id), units.of(wanted.unit_id), name)
        if round_ is not None:
            bloc_round.check_may_propose(round_, wanted.unit_id)
        self._database.subject_records.check_name(draft)
        draft = replace(draft, unit_name=name, route=route)
        return NominationCase(draft, rulebook.only([wanted.award_id]))

    def _check_not_proposed(self, nomination_id: str, request: Propose, now: datetime) -> None:
        """Check that the nomination is new or was withdrawn; raises AlreadyProposed."""
        try:
            stored = self._records.nomination(nomination_id)
        except Unknown:
            return
        try:
            request.permit(stored, now)
        except WrongStage as refusal:
            raise already_proposed_error(stored) from refusal

    # --- a round, a sitting, a decision ---

    async def open(self, actor: Actor, key: str, wanted: Opening) -> Receipt:
        """Open a round, sitting or decision; raise the refusal of its first act, if any."""
        done_as = update_id(actor.account_id, key)
        if isinstance(wanted, YearWithScores | YearWithPlan):
            id_, workflow = bloc_round.round_id(wanted.bloc_id, wanted.year), "BlocRoundWorkflow"
        elif isinstance(wanted, Convening):
            id_, workflow = derive_id_from_key(done_as, "s"), "CouncilSessionWorkflow"
        else:
            id_, workflow = derive_id_from_key(done_as, "d"), "DecisionWorkflow"
        sending = SentAct(id_, wanted.to_request(actor), key)
        if isinstance(wanted, Convening | Granting | Correction | Cancellation):
            await self._sender.wait_for_placing(sending, wanted.nomination_ids)
        return await self._start(sending, workflow, partial(self._build_case, sending, wanted))

    def _build_case(self, sending: SentAct, opening: Opening) -> AnyCase:
        self._check_printable(opening)
        match opening:
            case YearWithScores() | YearWithPlan():
                return self._round(sending, opening)
            case Convening():
                return self._sitting(sending, opening)
            case Granting():
                return self._grant(sending, opening)
            case Correction() | Cancellation():
                return self._change(sending, opening)
        raise TypeError(type(opening).__name__)

    def _round(self, sending: SentAct, opening: YearWithScores | YearWithPlan) -> RoundCase:
        bloc_id, year, now = opening.bloc_id, opening.year, datetime.now(UTC)
        bloc = self._records.bloc(bloc_id)
        province = self._records.province(bloc.province_id)
        members = self._records.bloc_year(bloc_id, year)
        today = now.astimezone(HANOI).date()
        rulebook = self._rulebooks.in_force(province.id).for_year(year)
        units = self._records.unit_histories()
        state = BlocRound(
            id=sending.case_id,
            bloc_id=bloc_id,
            bloc_name=bloc.name,
            province_id=province.id,
            standing_body_id=province.standing_body_id,
            year=year,
            leader_unit_id=members.leader_unit_id,
            deputy_unit_id=members.deputy_unit_id,
            stage=RoundStage.NEW,
            stage_since=now,
            scores=tuple(
                ScoreLine(unit_id, units.of(unit_id).name_on(today))
                for unit_id in active_members(members, units, today)
            ),
            scores_due_at=opening.scores_due_at,
            pack_id=rulebook.pack_id,
            pack_sha256=rulebook.pack_sha256,
            pack_reason=rulebook.chosen_because,
        )
        _check(sending, state, rulebook, now)
        self._file_access.check_named(sending.request.actor, sending.request.attached)
        if self._records.rounds_by_id([state.id]):
            raise RoundExists(year=year, round=state.id)
        return RoundCase(state, rules_of_year(rulebook))

    def _sitting(self, sending: SentAct, opening: Convening) -> SittingCase:
        now = datetime.now(UTC)
        council = self._database.accounts.council(opening.council_id, now)
        state = opening.sitting(
            sending.case_id, council, self._records.province(council.province_id), now
        )
        # Check permission first, so that an unauthorised user learns nothing about the cases.
        sending.request.permit(state, now)
        listed = self.listed(opening.nomination_ids, council.province_id)
        decision.check_for_sitting(listed, opening.body)
        listed = sitting_items.order_by_group(listed)
        rulebook = self._rulebooks.of(listed[0]).to_vote_on()
        state = replace(
            state,
            agenda=tuple(map(decision.build_candidate, listed)),
            pack_id=rulebook.pack_id,
            vote_by=sitting_items.voting_form(rulebook, opening.vote_by),
        )
        _check(sending, state, rulebook, now)
        return SittingCase(state, rulebook)

    def _grant(self, sending: SentAct, opening: Granting) -> DecisionCase:
        listed = decision.order_by_kind(self.listed(opening.nomination_ids))
        before = self._records.decision(opening.sent_back).recipients if opening.sent_back else ()
        merits = {one.nomination_id: one.merit for one in before}
        passed = self._records.grounds_passed([one.chain for one in listed if not one.ground_id])
        names = self._database.subject_records.current_names(listed)
        recipients = tuple(
            replace(
                one,
                name=names.get(case.id, one.name),
                merit=merits.get(case.id) or merit_of(case, passed.get(case.chain, "")),
            )
            for one, case in zip(recipients_of(listed), listed, strict=True)
        )
        state = self._draft(sending, opening, opening.award_id, listed[0].province_id)
        state = replace(
            state, recipients=recipients, kind=decision.decision_kind_for(listed), **opening.terms
        )
        self.listed(opening.nomination_ids, state.province_id)
        return self._before_signer(sending, state, NamedCases(tuple(listed)))

    def _change(self, sending: SentAct, opening: Correction | Cancellation) -> DecisionCase:
        issued = self._records.decision(opening.decision_id)
        state = self._draft(sending, opening, issued.award_id, issued.province_id)
        listed = self.listed(opening.nomination_ids)
        recipients = decision.recipients_of_change(
            issued, listed, opening.names, opening.corrections
        )
        state = replace(
            state,
            kind=opening.kind,
            recipients=recipients,
            refers_to=issued.id,
            explanation=opening.reason,
            ground=opening.ground,
        )
        state = follow_grant(state, issued, self._records.changes_of(issued.id))
        return self._before_signer(sending, state, NamedCases(listed, issued))

    def _draft(
        self, sending: SentAct, opening: Drafting, award_id: str, province_id: str
    ) -> Decision:
        """Build a draft without recipients, in the province or its successor, if authorised."""
        province, now = self._records.province(province_id), datetime.now(UTC)
        state = opening.decision(sending.case_id, award_id, province, now)
        sending.request.permit(state, now)
        return replace(
            state, code=paper_code(), issuer=self._office_of(province.id).committee.symbol
        )

    def _before_signer(self, sending: SentAct, state: Decision, named: NamedCases) -> DecisionCase:
        """Add the signer to the draft, and check that it can be signed."""
        # Report errors in the list before errors about the signer.
        check_named(state, named)
        now = state.stage_since
        signing = colleague(self._database, sending.request.actor, state.signer_id, now)
        signer = decision.signer_of(signing, state.province_id, now)
        leave = self._database.register.assignment_for
        decision.check_assigned(signer, leave(signer.account_id, state.province_id, now))
        state = replace(state, signer_name=signer.name, signer_role=signer.role)
        decision.check_not_drafted_by_signer(state, sending.request.actor.account_id)
        rulebook = self._rulebooks.of(named.nominations[0]).to_vote_on([state.award_id])
        _check(sending, state, rulebook, now)
        return DecisionCase(state, rulebook)

    # --- shared helpers ---

    async def _start(
        self, sending: SentAct, workflow: str, draw_up: Callable[[], AnyCase]
    ) -> Receipt:
        """Start the workflow of the case that ``draw_up`` builds, or raise its refusal."""
        found = await run_in_threadpool(self._try_building_case, sending, draw_up)
        if isinstance(found, Receipt):
            return found
        async with self._sender.settled(sending):
            if isinstance(found, DomainError):
                raise found
            return await self._sender.start(sending, WorkflowStart(workflow, found))

    def _try_building_case(
        self, sending: SentAct, draw_up: Callable[[], AnyCase]
    ) -> Receipt | AnyCase | DomainError:
        """Return the receipt if the act is done already, else the new case or the refusal."""
        if done := self._sender.find_receipt(sending):
            return done
        try:
            with self._database.read_snapshot():
                return draw_up()
        except DomainError as refusal:
            # A concurrent retry of this act may have caused the refusal.
            return self._sender.find_receipt(sending) or refusal

    def listed(
        self, nomination_ids: Sequence[str], province_id: str = ""
    ) -> tuple[Nomination, ...]:
        """Find each nomination once, in the order given, and only a province's own if it is named.

        Raises NoCandidates, Unknown.
        """
        if not nomination_ids:
            raise NoCandidates()
        found = self._records.nominations_by_id(nomination_ids)
        if unknown := [one for one in nomination_ids if one not in found]:
            raise Unknown(noun="nomination", id=unknown[0])
        listed = tuple(found[one] for one in dict.fromkeys(nomination_ids))
        if province_id:
            ids = {one.province_id for one in listed}
            ours = {one for one in ids if self._records.province(one).id == province_id}
            for one in listed:
                if one.province_id not in ours:
                    raise Unknown(noun="nomination", id=one.id)
        return listed


def paper_code() -> str:
    """Generate a random 60-bit verification code."""
    return "".join(secrets.choice(ALPHABET) for _ in range(LENGTH))


def derive_id_from_key(done_as: str, prefix: str) -> str:
    """Derive a new object's id from the act's key, so that a retry gets the same id."""
    return f"{prefix}-{uuid5(NAMESPACE_URL, done_as).hex[:10]}"


def _check(sending: SentAct, state: object, rulebook: Rulebook, now: datetime) -> None:
    """Dry-run the opening act, raising its refusal if any."""
    request = sending.request
    request.step(state, Act(sending.id, request.actor, now, request.reason_given), rulebook)
