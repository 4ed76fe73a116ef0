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
from api.services.list_rules import list_case_rules
from api.services.nominee_matching import may_be_on_record_at
from api.services.proposal_parsing import (
    add_declared_initiatives,
    check_declared_facts,
    check_movement_and_year,
    choose_attempt,
    match_achievement,
)
from api.services.queries.draft_citations import map_bloc_names, map_worded_citations
from api.services.temporal.act_sender import ActSender, SentAct
from api.services.visibility import load_colleague_as_actor
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain import errors
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.authority import Actor, Role
from suyton.domain.calendar import to_local_date
from suyton.domain.case_creation import (
    Cancellation,
    Convening,
    Correction,
    Drafting,
    Granting,
    Opening,
    YearWithPlan,
    YearWithScores,
)
from suyton.domain.citation_text import normalize_merit
from suyton.domain.decision.drafting import (
    build_change_recipients,
    build_recipients,
    choose_grant_or_forward,
    sort_by_subject_kind,
)
from suyton.domain.decision.grant_references import sync_change_with_grant
from suyton.domain.decision.issuing import LOOKUP_CODE_ALPHABET, LOOKUP_CODE_LENGTH
from suyton.domain.decision.requests import NamedCases, check_draft_nominations
from suyton.domain.decision.review import DraftReview, plan_review
from suyton.domain.decision.signers import check_not_drafted_by_signer, check_signer_has_authority, get_current_signer
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.documents import DocumentReference
from suyton.domain.movement.matching import with_current_movement_name
from suyton.domain.nomination.candidature import Candidature, check_candidature_dates, validate_candidature_get_route
from suyton.domain.nomination.dossier import check_dossier_complete
from suyton.domain.nomination.home_unit import check_may_propose_for_home_unit, find_unit_named_in_post
from suyton.domain.nomination.list_acts import build_ballot_candidate, check_ready_for_sitting
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import Propose, build_already_proposed_error
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.summary import CITATION_TAGS, find_valid_appraisal_entry
from suyton.domain.procedure import Act
from suyton.domain.record.identity import check_personal_details
from suyton.domain.record.record import Fact
from suyton.domain.round.parent_units import check_parent_may_propose
from suyton.domain.round.plan import narrow_rulebook_for_round
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.state import BlocRound, build_round_id, check_may_propose
from suyton.domain.rules import list_rules
from suyton.domain.rules.award_rules import CommendationKind, Measure
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.sitting import agenda_items
from suyton.domain.units.blocs import BlocAct, list_active_members
from suyton.domain.units.kinds import check_award_open_to_unit
from suyton.domain.units.organisation import Province, UnitHistories
from suyton.papers.citations import format_appraised_citation
from suyton.papers.issuing_office import IssuingOffice
from suyton.ports import Rulebooks
from workflows.base.ids import build_update_id
from workflows.messages import AnyCase, DecisionCase, NominationCase, RoundCase, SittingCase


def choose_nomination_rulebook(
    rulebooks: Rulebooks, candidature: Candidature, venue: BlocRound | Province, received_on: date
) -> Rulebook:
    """Return the round's rulebook if there is a round, else the one in force at the time."""
    if isinstance(venue, BlocRound):
        return rulebooks.of(venue)
    return rulebooks.in_force(venue.id).select_rulebook_for_case(candidature.kind, candidature.year, received_on)


def build_initial_nomination(
    candidature: Candidature, venue: BlocRound | Province, rulebook: Rulebook, now: datetime
) -> Nomination:
    achieved_from, achieved_to = candidature.achievement_period
    if isinstance(venue, BlocRound):
        bloc_id = venue.bloc_id
        province_id = venue.province_id
    else:
        bloc_id = ""
        province_id = venue.id

    return Nomination(
        id=candidature.nomination_id,
        round_id=candidature.round_id,
        bloc_id=bloc_id,
        province_id=province_id,
        standing_body_id=venue.standing_body_id,
        unit_id=candidature.unit_id,
        unit_name=candidature.unit_id,
        award_id=candidature.award_id,
        year=candidature.year,
        pack_id=rulebook.pack_id,
        pack_sha256=rulebook.pack_sha256,
        pack_reason=rulebook.chosen_because,
        stage=NominationStage.NEW,
        stage_since=now,
        kind=candidature.kind,
        subject_kind=candidature.subject_kind,
        subject_id=candidature.subject_id,
        subject_name=candidature.subject_name,
        occupation=candidature.occupation,
        ground_id=candidature.ground_id,
        achievement_id=candidature.achievement_id,
        achievement_name=candidature.achievement_name,
        rewards_year=rulebook.rewards_year(candidature.award_id, candidature.kind),
        is_once_only=any(award.requires(Measure.NEVER_HELD) for award in rulebook.only([candidature.award_id]).awards),
        shares_initiatives_with=rulebook.shares_initiatives(candidature.award_id),
        initiatives=candidature.initiatives,
        achieved_from=achieved_from,
        achieved_to=achieved_to,
        particulars=candidature.particulars,
        home_unit_id=candidature.home_unit_id,
        workplace=candidature.workplace,
        birth=candidature.birth,
        staff_number=candidature.staff_number,
        merit=normalize_merit(candidature.merit),
        stated_school_year=candidature.is_school_year,
        nominated_name=candidature.nominated_name,
    )


def with_unit_kinds(draft: Nomination, units: UnitHistories, rulebook: Rulebook) -> Nomination:
    """Set the kinds of the proposer and of the nominee's unit, which select the last day and the kind of year."""
    nominee_unit_id = draft.home_unit_id or find_unit_named_in_post(draft.particulars.post, units)
    draft = replace(draft, unit_kind=units.find_kind(draft.unit_id), nominee_unit_kind=units.find_kind(nominee_unit_id))
    return draft.with_year_kind(rulebook)


class CaseOpener:
    """Opens cases. A retry with the same idempotency key refers to the same case."""

    def __init__(
        self,
        sender: ActSender,
        database: Database,
        rulebooks: Rulebooks,
        file_access: FileAccess,
        office_of: Callable[[str], IssuingOffice],
        check_characters: Callable[[str], None],
    ) -> None:
        """Store the dependencies; ``check_characters`` must raise CharacterUnprintable for unprintable text."""
        self._sender = sender
        self._database = database
        self._queries = database.case_queries
        self._rulebooks = rulebooks
        self._file_access = file_access
        self._office_of = office_of
        self._check_printable = partial(check_printable, check_characters)

    # --- a nomination --------------------------------------------------------------------------

    async def propose_nomination(
        self,
        actor: Actor,
        key: str,
        candidature: Candidature,
        summary: str,
        dossier: Sequence[DocumentReference],
        *,
        omitted_fields: Collection[str] = (),
        allowance_reason: str = "",
        facts: Sequence[Fact] = (),
        evidence: DocumentReference | None = None,
    ) -> Receipt:
        """Propose a nomination, or propose it again after a withdrawal or a cancellation for the office's error.

        `fill_proposal_defaults` fills in the ``omitted_fields``. Raises AlreadyProposed, DossierIncomplete,
        DocumentMissing, NotAMember and the errors of `validate_candidature_get_route`; UnitNeeded or BlocNotAcceptingNominations
        if an omitted field cannot be inferred.

        After proposing, declare ``facts`` on the nominee's record, which the proposal may have created. A retry
        declares the facts that an interrupted attempt left out.
        """
        if facts and evidence:
            await run_in_threadpool(self._file_access.check_may_attach, actor, (evidence,))
        candidature = add_declared_initiatives(candidature, facts)
        request = Propose(actor, summary, tuple(dossier), allowance_reason=allowance_reason)
        request = request.with_input_hash(candidature.hashed_input, *facts)

        receipt = await self._send_proposal(request, key, candidature, omitted_fields, facts)
        if facts:
            await run_in_threadpool(self._declare_facts, actor, receipt.id, key, facts, evidence)
        return receipt

    async def _send_proposal(
        self,
        request: Propose,
        key: str,
        candidature: Candidature,
        omitted_fields: Collection[str],
        facts: Sequence[Fact],
    ) -> Receipt:
        candidature_or_receipt = await run_in_threadpool(
            self._complete_unless_proposed, request, candidature, key, omitted_fields
        )
        if isinstance(candidature_or_receipt, Receipt):
            return candidature_or_receipt
        full_candidature = candidature_or_receipt

        sent_act = SentAct(full_candidature.nomination_id, request, key)
        try:
            return await self._start_case_workflow(
                sent_act, lambda: self._build_case_with_dossier(request, full_candidature, facts)
            )
        except errors.AlreadyProposed:
            await run_in_threadpool(self._ask_if_namesake, request.actor, candidature, omitted_fields)
            raise

    def _complete_unless_proposed(
        self, request: Propose, candidature: Candidature, key: str, omitted_fields: Collection[str]
    ) -> Candidature | Receipt:
        """Complete a candidature, or return the receipt of a retried proposal that would now get another id."""
        act_id = SentAct("", request, key).id
        find_receipt = partial(self._queries.find_receipt_on_any_case, request.actor.account_id, act_id, request.asked)
        has_unit_and_year = candidature.unit_id and (candidature.round_id or candidature.year)
        if omitted_fields and not has_unit_and_year and (receipt := find_receipt()):
            return receipt

        full_candidature = self._complete_candidature(request.actor, candidature, omitted_fields)
        if full_candidature.attempt > 1:
            receipt = find_receipt()
            if receipt and receipt.id != full_candidature.nomination_id:
                return receipt
        return full_candidature

    def _ask_if_namesake(self, actor: Actor, typed: Candidature, omitted: Collection[str]) -> None:
        """Raise if the nominee may have been taken for a namesake, only for lack of details on that record."""
        if omitted:
            fill_proposal_defaults(self._database, self._rulebooks, actor, typed, omitted, doubt_new_details=True)

    def _declare_facts(
        self,
        actor: Actor,
        nomination_id: str,
        key: str,
        facts: Sequence[Fact],
        evidence: DocumentReference | None,
    ) -> None:
        subject_id = self._queries.get_nomination(nomination_id).honoured_id
        declare = self._database.subject_records.declare
        for fact in facts:
            # An idempotency key counts per case, but the ids of facts are global.
            act_id = derive_part_act_id(actor, key, hash_user_input(nomination_id, fact))
            declare(subject_id, derive_fact_id(act_id), fact, evidence, actor, act_id, datetime.now(UTC))

    def _complete_candidature(
        self, actor: Actor, candidature: Candidature, omitted_fields: Collection[str]
    ) -> Candidature:
        """Fill in omitted fields, the id of the matching achievement, and the attempt number.

        Raises AchievementUnknown, NoAchievementYet, and as :func:`fill_proposal_defaults` does.
        """
        if not omitted_fields:
            return choose_attempt(self._database, match_achievement(self._database, candidature))
        with self._database.read_snapshot():
            full_candidature = fill_proposal_defaults(
                self._database, self._rulebooks, actor, candidature, omitted_fields
            )
            return choose_attempt(self._database, full_candidature)

    def _build_case_with_dossier(
        self, request: Propose, candidature: Candidature, facts: Sequence[Fact]
    ) -> NominationCase:
        case = self.build_nomination_case(request, candidature)
        rule = case.rulebook.award(candidature.award_id)
        check_dossier_complete(rule, request.dossier, candidature.kind, candidature.ground_id)
        self._file_access.check_may_attach(request.actor, request.dossier)
        check_declared_facts(self._database, request.actor, candidature, facts, case.nomination.stage_since)
        if rule.allowances or candidature.kind is CommendationKind.MOVEMENT:
            act = request.to_act("", case.nomination.stage_since)
            self._database.allowances.check_proposal(request.validate_and_apply(case.nomination, act, case.rulebook))
        return case

    def preview_nomination(
        self, actor: Actor, candidature: Candidature, summary: str, *, omitted_fields: Collection[str] = ()
    ) -> Nomination:
        """Build a nomination without sending it, to render its papers; raise the errors that proposing it would."""
        request = Propose(actor, summary)
        draft = self.build_nomination_case(
            request, self._complete_candidature(actor, candidature, omitted_fields)
        ).nomination
        return replace(draft, summary=summary)

    def build_nomination_case(
        self, request: Propose, candidature: Candidature, units: UnitHistories | None = None
    ) -> NominationCase:
        """Build a new case and run all checks of a proposal except that of its dossier."""
        self._check_printable(request, candidature)
        now = datetime.now(UTC)
        round_ = self._queries.get_round(candidature.round_id) if candidature.round_id else None
        if round_ is not None:
            candidature = replace(candidature, year=round_.year)
        received_on = to_local_date(now)
        check_candidature_dates(candidature, received_on)

        venue = round_ or self._queries.get_province_of_unit(candidature.unit_id)
        rulebook = choose_nomination_rulebook(self._rulebooks, candidature, venue, received_on)
        draft = build_initial_nomination(candidature, venue, rulebook, now)
        request.require_permission(draft, now)

        check_parent_may_propose(request, draft, round_, now, partial(may_be_on_record_at, self._database, candidature))
        route = validate_candidature_get_route(candidature, rulebook.award(candidature.award_id))
        check_movement_and_year(self._database, candidature, rulebook.award(candidature.award_id), received_on)
        self._check_not_proposed(draft.id, request, now)

        units = units or self._queries.get_unit_histories()
        units.check_active(candidature.unit_id, received_on)
        unit_name = units.get_history(candidature.unit_id).name_on(received_on)
        self._check_nominee(candidature, rulebook.award(candidature.award_id), units, now)
        if round_ is not None:
            check_may_propose(round_, candidature.unit_id, candidature.award_id, draft.id)

        draft = self._check_nominee_record(replace(draft, unit_name=unit_name, route=route))
        draft = with_unit_kinds(draft, units, rulebook)
        draft = replace(draft, movement_last_day=self._database.movements.find_last_day(candidature))
        return NominationCase(draft, rulebook.only([candidature.award_id]))

    def _check_nominee_record(self, draft: Nomination) -> Nomination:
        """Check the draft against the nominee's record; set ``merged_unit_id`` if a merged unit owns the record."""
        records = self._database.subject_records
        if draft.subject_id:
            draft = replace(draft, merged_unit_id=records.find_merged_unit_id(draft.subject_id, draft.record_unit_id))
        records.check_name(draft)
        self._database.final_checks.check_proposal(draft)
        return draft

    def _check_nominee(self, candidature: Candidature, rule: AwardRule, units: UnitHistories, now: datetime) -> None:
        """Check the nominee's personal details, and that the proposer may propose this award in the nominee's unit."""
        today = to_local_date(now)
        home_unit = units.get_history(candidature.record_unit_id)
        check_personal_details(candidature.subject_kind, candidature.birth, candidature.staff_number, today)
        if candidature.home_unit_id:
            province_of = self._queries.get_province_of_unit
            if province_of(home_unit.unit_id).id != province_of(candidature.unit_id).id:
                raise errors.Unknown(noun="unit", id=home_unit.unit_id)
            units.check_active(home_unit.unit_id, today)
            check_may_propose_for_home_unit(candidature, rule, units)
        check_award_open_to_unit(rule, home_unit, home_unit.name_on(today))

    def _check_not_proposed(self, nomination_id: str, request: Propose, now: datetime) -> None:
        """Raise AlreadyProposed unless the nomination is new or was withdrawn."""
        try:
            nomination = self._queries.get_nomination(nomination_id)
        except errors.Unknown:
            return
        try:
            request.require_permission(nomination, now)
        except errors.WrongStage as refusal:
            raise build_already_proposed_error(nomination) from refusal

    # --- a round, a sitting, a decision ---

    async def open_case(self, actor: Actor, key: str, opening: Opening) -> Receipt:
        """Open a round, sitting or decision; raise the refusal of its first act, if any."""
        act_id = build_update_id(actor.account_id, key)
        if isinstance(opening, YearWithScores | YearWithPlan):
            case_id = build_round_id(opening.bloc_id, opening.year)
        else:
            case_id = derive_id_from_key(act_id, "s" if isinstance(opening, Convening) else "d")

        sent_act = SentAct(case_id, opening.to_first_request(actor), key)
        if isinstance(opening, Convening | Granting | Correction | Cancellation):
            await self._sender.wait_for_pending_updates(sent_act, opening.nomination_ids)
        return await self._start_case_workflow(sent_act, partial(self._build_case, sent_act, opening))

    def preview_decision(self, actor: Actor, opening: Granting | Correction | Cancellation) -> Decision:
        """Build an unsent decision to review it; raise as drafting it would."""
        self._check_printable(opening)
        sent_act = SentAct("", opening.to_first_request(actor), "")
        if isinstance(opening, Granting):
            return self._build_award_decision_case(sent_act, opening).decision
        return self._build_amending_decision_case(sent_act, opening).decision

    def _build_case(self, sent_act: SentAct, opening: Opening) -> AnyCase:
        self._check_printable(opening)
        match opening:
            case YearWithScores() | YearWithPlan():
                return self._build_round_case(sent_act, opening)
            case Convening():
                return self._build_sitting_case(sent_act, opening)
            case Granting():
                return self._build_award_decision_case(sent_act, opening)
            case Correction() | Cancellation():
                return self._build_amending_decision_case(sent_act, opening)
        raise TypeError(type(opening).__name__)

    def _build_round_case(self, sent_act: SentAct, opening: YearWithScores | YearWithPlan) -> RoundCase:
        bloc_id = opening.bloc_id
        year = opening.year
        now = datetime.now(UTC)
        bloc = self._queries.get_bloc(bloc_id)
        province = self._queries.get_province(bloc.province_id)
        try:
            bloc_year = self._queries.get_bloc_year(bloc_id, year)
        except errors.Unknown:
            raise errors.StepMissing(act=BlocAct.ROTATE, role=Role.STANDING_OFFICER, round=sent_act.case_id) from None

        today = to_local_date(now)
        rulebook = self._rulebooks.in_force(province.id).select_rulebook_for_year(year)
        units = self._queries.get_unit_histories()
        state = BlocRound(
            id=sent_act.case_id,
            bloc_id=bloc_id,
            bloc_name=bloc.name,
            province_id=province.id,
            standing_body_id=province.standing_body_id,
            year=year,
            leader_unit_id=bloc_year.leader_unit_id,
            deputy_unit_id=bloc_year.deputy_unit_id,
            stage=RoundStage.NEW,
            stage_since=now,
            scores=tuple(
                ScoreLine(unit_id, units.get_history(unit_id).name_on(today))
                for unit_id in list_active_members(bloc_year, units, today)
            ),
            scores_due_at=opening.scores_due_at,
            pack_id=rulebook.pack_id,
            pack_sha256=rulebook.pack_sha256,
            pack_reason=rulebook.chosen_because,
        )
        unit_kinds = {units.get_history(line.unit_id).kind for line in state.scores}
        state = replace(state, is_school_year=bool(unit_kinds) and unit_kinds <= {*rulebook.school_year_units})

        _dry_run_opening_act(sent_act, state, rulebook, now)
        self._file_access.check_may_attach(sent_act.request.actor, sent_act.request.attached_files)
        if self._queries.find_rounds_by_id([state.id]):
            raise errors.RoundExists(year=year, round=state.id)
        return RoundCase(state, narrow_rulebook_for_round(rulebook))

    def _build_sitting_case(self, sent_act: SentAct, opening: Convening) -> SittingCase:
        now = datetime.now(UTC)
        council = self._database.accounts.get_council_for_sitting(opening.council_id, now)
        state = opening.build_empty_sitting(
            sent_act.case_id, council, self._queries.get_province(council.province_id), now
        )
        # Check permission first, so that an unauthorised user learns nothing about the cases.
        sent_act.request.require_permission(state, now)

        nominations = self.get_nominations_in_order(opening.nomination_ids, council.province_id)
        check_ready_for_sitting(nominations, opening.body)
        nominations = agenda_items.sort_by_award_and_bloc(nominations)

        rules = list_case_rules(self._rulebooks, nominations)
        list_rules.check_can_share_sitting(rules)
        rulebook = list_rules.build_sitting_rulebook(rules)
        state = replace(
            state,
            agenda=tuple(map(build_ballot_candidate, nominations)),
            pack_id=rulebook.pack_id,
            places_left=self._database.allowances.count_places_for_council(nominations),
            vote_by=agenda_items.choose_voting_form(rulebook, opening.vote_by),
        )
        _dry_run_opening_act(sent_act, state, rulebook, now)
        return SittingCase(state, rulebook)

    def _build_award_decision_case(self, sent_act: SentAct, opening: Granting) -> DecisionCase:
        nominations = sort_by_subject_kind(self.get_nominations_in_order(opening.nomination_ids))
        recipients = self._build_cited_recipients(nominations)
        state = self._build_empty_decision(sent_act, opening, opening.award_id, nominations[0].province_id)
        state = replace(state, recipients=recipients, kind=choose_grant_or_forward(nominations), **opening.terms)
        self.get_nominations_in_order(opening.nomination_ids, state.province_id)

        case = self._check_draft_and_assign_signer(sent_act, state, NamedCases(tuple(nominations)))
        self._database.final_checks.check_next_step(state)
        return case

    def _build_cited_recipients(self, nominations: Sequence[Nomination]) -> tuple[Recipient, ...]:
        """Build a draft's recipients, each with the current name of its record and with its citation."""
        entries_by_chain = self._queries.map_entries_by_chain([case.chain for case in nominations], CITATION_TAGS)
        entries_by_case_id = {case.id: entries_by_chain.get(case.chain, ()) for case in nominations}
        typed_citations = map_worded_citations(self._queries, entries_by_case_id)
        movements = self._database.movements.list_movements()
        bloc_names = map_bloc_names(self._queries, nominations)
        names_by_case_id = self._database.subject_records.current_names(nominations)

        recipients = []
        for recipient, case in zip(build_recipients(nominations), nominations, strict=True):
            if case.id in typed_citations:
                citation, _draft = typed_citations[case.id]
            else:
                citation = format_appraised_citation(
                    with_current_movement_name(case, movements),
                    find_valid_appraisal_entry(case, entries_by_case_id[case.id]),
                    self._rulebooks.of(case),
                    bloc_name=bloc_names[case.id],
                )
            name = names_by_case_id.get(case.id, recipient.name)
            recipients.append(replace(recipient, name=name, merit=citation).with_updated_line())
        return tuple(recipients)

    def _build_amending_decision_case(self, sent_act: SentAct, opening: Correction | Cancellation) -> DecisionCase:
        award_decision = self._queries.get_decision(opening.decision_id)
        state = self._build_empty_decision(sent_act, opening, award_decision.award_id, award_decision.province_id)
        nominations = self.get_nominations_in_order(opening.nomination_ids)
        recipients = build_change_recipients(award_decision, nominations, opening.names, opening.corrections)
        state = replace(
            state,
            kind=opening.kind,
            recipients=recipients,
            refers_to=award_decision.id,
            explanation=opening.reason,
            ground=opening.ground,
        )
        state = sync_change_with_grant(state, award_decision, self._queries.list_decision_changes(award_decision.id))
        return self._check_draft_and_assign_signer(sent_act, state, NamedCases(nominations, award_decision))

    def _build_empty_decision(self, sent_act: SentAct, opening: Drafting, award_id: str, province_id: str) -> Decision:
        """Build a draft decision without recipients, in the successor of a merged province; check permission."""
        province = self._queries.get_province(province_id)
        now = datetime.now(UTC)
        state = opening.build_empty_draft(sent_act.case_id, award_id, province, now)
        sent_act.request.require_permission(state, now)
        return replace(
            state,
            code=generate_verification_code(),
            issuer=self._office_of(province.id).committee.symbol,
            review=self._plan_review(province, now),
        )

    def _plan_review(self, province: Province, at: datetime) -> DraftReview:
        body_ids = self._queries.list_reviewer_body_ids(province.id)
        if not body_ids:
            return DraftReview()
        return plan_review(body_ids, province, self._queries.get_unit_histories(), to_local_date(at))

    def _check_draft_and_assign_signer(
        self, sent_act: SentAct, state: Decision, named_cases: NamedCases
    ) -> DecisionCase:
        # Report errors in the list before errors about the signer.
        check_draft_nominations(state, named_cases)
        rules = list_case_rules(self._rulebooks, named_cases.nominations)
        if state.kind.takes_from_lists:
            list_rules.check_can_share_decision(rules)

        now = state.stage_since
        signer_account = load_colleague_as_actor(self._database, sent_act.request.actor, state.signer_id, now)
        signer = get_current_signer(signer_account, state.province_id, now)
        find_assignment = self._database.cases.assignment_for
        check_signer_has_authority(signer, find_assignment(signer.account_id, state.province_id, now))
        state = replace(state, signer_name=signer.name, signer_role=signer.role)
        check_not_drafted_by_signer(state, sent_act.request.name_author(state, state.stage_since))

        rulebook = list_rules.build_decision_rulebook(rules).to_vote_on()
        _dry_run_opening_act(sent_act, state, rulebook, now)
        return DecisionCase(state, rulebook)

    # --- shared helpers ---

    async def _start_case_workflow(self, sent_act: SentAct, build_case: Callable[[], AnyCase]) -> Receipt:
        result = await run_in_threadpool(self._try_building_case, sent_act, build_case)
        if isinstance(result, Receipt):
            return result
        async with self._sender.mask_temporary_refusal(sent_act):
            if isinstance(result, errors.DomainError):
                raise result
            return await self._sender.send_opening_act(sent_act, result)

    def _try_building_case(
        self, sent_act: SentAct, build_case: Callable[[], AnyCase]
    ) -> Receipt | AnyCase | errors.DomainError:
        """Return the act's receipt if it is already recorded; else build and return the case, or the DomainError."""
        if receipt := self._sender.find_receipt(sent_act):
            return receipt
        try:
            with self._database.read_snapshot():
                return build_case()
        except errors.DomainError as refusal:
            # A concurrent retry of this act may have caused the refusal.
            return self._sender.find_receipt(sent_act) or refusal

    def get_nominations_in_order(self, nomination_ids: Sequence[str], province_id: str = "") -> tuple[Nomination, ...]:
        """Load each id once; raise NoCandidates if none, Unknown if one is missing or outside the province."""
        if not nomination_ids:
            raise errors.NoCandidates()
        self._database.lost_acts.check_cases(*(f"nomination:{nomination_id}" for nomination_id in nomination_ids))

        nominations_by_id = self._queries.find_nominations_by_id(nomination_ids)
        for nomination_id in nomination_ids:
            if nomination_id not in nominations_by_id:
                raise errors.Unknown(noun="nomination", id=nomination_id)

        nominations = tuple(nominations_by_id[nomination_id] for nomination_id in dict.fromkeys(nomination_ids))
        if province_id:
            self._check_in_province(nominations, province_id)
        return nominations

    def _check_in_province(self, nominations: Sequence[Nomination], province_id: str) -> None:
        """Raise Unknown unless each nomination belongs to this province, or to one that was merged into it."""
        stored_ids = {nomination.province_id for nomination in nominations}
        provinces_by_stored_id = {stored_id: self._queries.get_province(stored_id) for stored_id in stored_ids}
        for nomination in nominations:
            if provinces_by_stored_id[nomination.province_id].id != province_id:
                raise errors.Unknown(noun="nomination", id=nomination.id)


def generate_verification_code() -> str:
    """Generate the random 60-bit code that is printed on a decision so that anyone can verify it."""
    return "".join(secrets.choice(LOOKUP_CODE_ALPHABET) for _ in range(LOOKUP_CODE_LENGTH))


def derive_part_act_id(actor: Actor, key: str, part: str) -> str:
    """Derive the id of one of several acts that a form performs under one idempotency key."""
    return build_update_id(actor.account_id, derive_id_from_key(f"{key}:{part}", "k"))


def derive_id_from_key(idempotency_key: str, prefix: str) -> str:
    """Derive an id deterministically, so that a retry creates no second object."""
    return f"{prefix}-{uuid5(NAMESPACE_URL, idempotency_key).hex[:10]}"


def derive_fact_id(declaration_act_id: str) -> str:
    return derive_id_from_key(declaration_act_id, "f")


def _dry_run_opening_act(sent_act: SentAct, state: object, rulebook: Rulebook, now: datetime) -> None:
    request = sent_act.request
    request.validate_and_apply(state, Act(sent_act.id, request.actor, now, request.reason_given), rulebook)
