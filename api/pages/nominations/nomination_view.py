"""A nomination as one user sees it, with the data that its tabs load on demand."""

from dataclasses import replace
from datetime import date
from functools import cached_property

from api.pages.base.context import PageContext
from api.pages.nominations.attempts_view import AttemptsView
from api.pages.nominations.conditions_view import ConditionsView, is_appraising
from api.pages.nominations.proposal_facts import describe_fact
from api.pages.nominations.vote_results import BodyVote, build_bloc_vote, build_council_vote
from api.web.templating import build_case_url
from suyton.domain.audit import SealedEntry
from suyton.domain.decision.state import Recipient
from suyton.domain.nomination import requests as nomination_requests
from suyton.domain.nomination.allowance_use import LIVE_STAGES
from suyton.domain.nomination.duplicate_dossiers import PossibleCopy
from suyton.domain.nomination.history.dossier_versions import DossierVersions, sort_dossier_versions
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.status_explanation import (
    Explanation,
    explain_case_status,
    find_last_station_stage,
)
from suyton.domain.nomination.summary import CaseSummary
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.nomination.time_limits import ExplanationLine
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.ballot import has_missed_ballot
from suyton.domain.round.score_table import ScoreLine, compute_unit_ranks
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import Station
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task
from suyton.papers.citations import format_expected_citation
from suyton.services.queries.allowances import AllowanceStatus, list_case_allowances
from suyton.services.queries.appraisal_warnings import find_latest_outcome, find_unconfirmed_last_day
from suyton.services.queries.archive_retention import HandoverStatus, find_handover_status, list_missing_papers
from suyton.services.queries.case_history import CaseHistory, load_case_history
from suyton.services.queries.case_summaries import find_readable_round
from suyton.services.queries.draft_citations import map_bloc_names
from suyton.services.queries.officers_and_duplicates import CaseworkStatus, get_casework_status
from suyton.services.queries.pending_acts import (
    date_tasks_from_last_clearance,
    drop_tasks_of_other_units,
    is_units_own_task,
)
from suyton.services.queries.printed_recipients import map_printed_recipients
from suyton.services.queries.status_explanation import (
    forecast_reviewed_decision,
    list_nomination_and_parent_tasks,
)
from suyton.services.texts.case_summary_text import format_status
from suyton.services.texts.dossier_return_text import ReturnLine, describe_return
from suyton.services.visibility import get_visible_nomination, may_read_unit_data


class NominationView:
    """A nomination as the user may read it; related data is loaded lazily."""

    def __init__(self, ctx: PageContext, nomination_id: str) -> None:
        """Load the nomination, or raise `Unknown` if the user may not read it."""
        self._ctx = ctx
        self._queries = ctx.container.case_queries
        self.nomination = get_visible_nomination(self._queries, ctx.visibility, nomination_id, ctx.past_day)
        self.url = build_case_url(self.nomination.chain)
        self.is_of_own_unit = ctx.actor.holds(Role.UNIT_OFFICER, self.nomination.unit_id, ctx.now)
        # A record may hold a disciplinary measure, so the unit and central offices read it, not the bloc.
        self.may_read_record = may_read_unit_data(ctx.visibility, self.nomination.record_unit_id)
        self.is_central_staff = ctx.visibility.can_read_whole_province(self.nomination.province_id)

    @cached_property
    def rulebook(self) -> Rulebook:
        return self._ctx.container.rulebooks.of(self.nomination)

    @cached_property
    def award_rule(self) -> AwardRule:
        return self.rulebook.award(self.nomination.award_id)

    @cached_property
    def audit_entries(self) -> tuple[SealedEntry, ...]:
        return self._queries.list_chain_entries(self.nomination.chain, self._ctx.visibility.unlogged)

    @cached_property
    def recipient(self) -> Recipient:
        """The nominee as the papers print them."""
        ctx = self._ctx
        recipients = map_printed_recipients(ctx.queries_as_of_day, [self.nomination], ctx.today)
        return recipients[self.nomination.id]

    @cached_property
    def dossier(self) -> DossierVersions:
        return sort_dossier_versions(self.nomination, self.audit_entries)

    @cached_property
    def conditions(self) -> ConditionsView:
        return ConditionsView(
            self._ctx, self.nomination, self.rulebook, lambda: self.dossier, may_read_record=self.may_read_record
        )

    @cached_property
    def attempts(self) -> AttemptsView:
        return AttemptsView(self._ctx, self.nomination)

    @cached_property
    def casework(self) -> CaseworkStatus:
        if not self.is_central_staff:
            return CaseworkStatus(None, ())
        return get_casework_status(self._ctx.container.database, self.nomination, self._ctx.actor, self._ctx.now)

    @cached_property
    def history(self) -> CaseHistory:
        ctx = self._ctx
        until = ctx.as_of_time if ctx.past_day else None
        return load_case_history(ctx.container.database, ctx.visibility, self.nomination, self.rulebook, until)

    @cached_property
    def fact_or_officer_by_hash(self) -> dict[str, str]:
        """Map each history entry's hash to a description of the fact, or the name of the officer, that it is about."""
        facts_by_id = self.history.facts_by_id
        names_by_account_id = self._ctx.name_lookup.names_by_account_id
        fact_or_officer_by_hash = {}
        for sealed_entry in self.history.entries:
            if fact := facts_by_id.get(sealed_entry.entry.facts.get("fact", "")):
                fact_or_officer_by_hash[sealed_entry.hash] = describe_fact(self._ctx, fact)
            elif officer_id := sealed_entry.entry.facts.get("officer"):
                fact_or_officer_by_hash[sealed_entry.hash] = names_by_account_id[officer_id]
        return fact_or_officer_by_hash

    @cached_property
    def possible_copies(self) -> list[PossibleCopy]:
        if not is_appraising(self._ctx, self.nomination):
            return []
        return self._ctx.container.database.duplicate_dossiers.list_possible_copies(
            self.nomination, self._ctx.visibility
        )

    @cached_property
    def open_tasks(self) -> tuple[Task, ...]:
        """The tasks on the case and its round or sitting; a unit sees no other unit's."""
        tasks = list_nomination_and_parent_tasks(self._queries, self.nomination, self._ctx.visibility)
        if self.nomination.stage is NominationStage.IN_SIGNING:
            tasks = date_tasks_from_last_clearance(tasks, self.summary.review)
        return drop_tasks_of_other_units(tasks, self.nomination.unit_id) if self.is_of_own_unit else tasks

    @property
    def is_draft_in_review(self) -> bool:
        return self.nomination.stage is NominationStage.IN_SIGNING and self.summary.is_draft_in_review

    @property
    def user_tasks(self) -> list[Task]:
        """The user's tasks on this case, including those on its round that are the nominating unit's own work."""
        unit_id = self.nomination.unit_id
        chains = dict.fromkeys(task.subject for task in self.open_tasks)
        tasks = []
        for task in self._ctx.list_tasks_for_same_acts(*chains):
            is_for_this_case = task.case_type != "round" or (self.is_of_own_unit and is_units_own_task(task, unit_id))
            if task in self.open_tasks and is_for_this_case:
                tasks.append(task)
        return tasks

    @cached_property
    def is_appraisal_next_task(self) -> bool:
        """Whether the user's first task on this case is the appraisal; the page then shows the dossier first."""
        return any(task.act == NominationAct.PASS_APPRAISAL for task in self.user_tasks[:1])

    @property
    def may_open_exemplar(self) -> bool:
        if self.nomination.stage is not NominationStage.AWARDED or self.nomination.destroyed_at:
            return False
        return any(appointment.role == Role.STANDING_OFFICER for appointment in self._ctx.actor_for_forms.appointments)

    @property
    def unconfirmed_last_day(self) -> date | None:
        return find_unconfirmed_last_day(self.nomination, self.rulebook)

    @cached_property
    def stage_explanation(self) -> Explanation:
        entries = [sealed_entry.entry for sealed_entry in self.audit_entries]
        last_stage = find_last_station_stage(entries)
        return explain_case_status(
            self.nomination,
            self.rulebook,
            self.open_tasks,
            self._ctx.as_of_time,
            last_stage,
            is_draft_in_review=self.is_draft_in_review,
        )

    @property
    def decision_forecast(self) -> ExplanationLine | None:
        """Return when the decision is due; only for the nominating unit, and not for a past day."""
        is_shown = self.is_of_own_unit and not self._ctx.past_day and not self.has_missed_ballot
        sources = self._ctx.container.paper_sources
        return forecast_reviewed_decision(sources, self.nomination, self.rulebook, self._ctx.now) if is_shown else None

    @property
    def has_missed_ballot(self) -> bool:
        return self.bloc_round is not None and has_missed_ballot(self.bloc_round, self.nomination)

    @cached_property
    def bloc_round(self) -> BlocRound | None:
        return find_readable_round(self._queries, self._ctx.visibility, self.nomination)

    @cached_property
    def sitting(self) -> Sitting | None:
        """The sitting that reviews or reviewed the case; only for the central offices."""
        if not self.nomination.sitting_id or not self.is_central_staff:
            return None
        return self._queries.get_sitting(self.nomination.sitting_id)

    @cached_property
    def summary(self) -> CaseSummary:
        """The case's summary. Until the appraisal, the citation is based on the ground that is closest to being met."""
        case = self.nomination
        ctx = self._ctx
        summary = ctx.load_case_summaries([case])[case.id]
        needs_expected_citation = not (summary.citation or case.decision_id or Station.UNIT_DECISION in case.route)
        if ctx.past_day or not needs_expected_citation or not self.conditions.judgement:
            return summary
        bloc_name = map_bloc_names(ctx.queries_as_of_day, [case])[case.id]
        citation = format_expected_citation(case, self.conditions.judgement.verdict, self.rulebook, bloc_name=bloc_name)
        return replace(summary, citation=citation)

    @property
    def stage_label(self) -> str:
        stage = "in_review" if self.is_draft_in_review else self.nomination.stage
        return self._ctx.get_label("stage.unit" if self.is_of_own_unit else "stage.office", stage)

    @property
    def status_text(self) -> str:
        wording = self._ctx.container.wording
        language = self._ctx.language
        return format_status(
            wording,
            language,
            self.nomination,
            self.summary,
            is_own=self.is_of_own_unit,
            is_off_ballot=self.has_missed_ballot,
        )

    @cached_property
    def allowances(self) -> list[AllowanceStatus]:
        """The current use of the case's allowances; empty for a past day, or if the case ended without an award."""
        if self._ctx.past_day or self.nomination.stage not in {*LIVE_STAGES, NominationStage.IN_RECOVERY}:
            return []
        return list_case_allowances(self._ctx.container.database, self._ctx.visibility, self.nomination)

    @property
    def may_justify_excess(self) -> bool:
        """True if an allowance needs a reason that this user can give."""
        needs_reason = any(allowance.needs_reason for allowance in self.allowances)
        return needs_reason and self._ctx.can_do(self.nomination, nomination_requests.JustifyExcess)

    @property
    def archive_status(self) -> HandoverStatus | None:
        """The dossier's handover to the archive; None unless the user is in the province's central offices."""
        if not self.is_central_staff:
            return None
        return find_handover_status(self._ctx.container.database, self._ctx.container.rulebooks, self.nomination)

    @property
    def missing_paper_kinds(self) -> list[str]:
        return list(list_missing_papers(self.nomination, self._ctx.container.rulebooks))

    @property
    def latest_outcome(self) -> str | None:
        return find_latest_outcome(self.nomination)

    @cached_property
    def may_resubmit(self) -> bool:
        return self._ctx.can_do(self.nomination, nomination_requests.Resubmit)

    @cached_property
    def return_lines(self) -> list[ReturnLine]:
        """The last return in words: for the unit that must answer it, and for all once it is answered."""
        last_return = self.dossier.last_return
        if last_return and (self.may_resubmit or (last_return.resubmitted and not self.nomination.is_closed)):
            return list(describe_return(last_return, self._ctx.actors))
        return []

    @property
    def has_missed_deadline(self) -> bool:
        return any(party.late for party in self.stage_explanation.awaited)

    @property
    def may_add_subject_facts(self) -> bool:
        standing_body_id = self.nomination.standing_body_id
        now = self._ctx.now
        return self.is_of_own_unit or self._ctx.actor.holds(Role.STANDING_OFFICER, standing_body_id, now)

    @cached_property
    def unit_score(self) -> ScoreLine | None:
        """The unit's score in the round; None for a nominee within the unit, whom blocs do not score."""
        if self.bloc_round is None or self.nomination.subject_id:
            return None
        return self.bloc_round.find_line(self.nomination.unit_id)

    @property
    def rank_in_bloc(self) -> int:
        """The unit's rank, or 0 before the scores are adopted."""
        if self.bloc_round is None or self.unit_score is None or self.unit_score.final_score is None:
            return 0
        return compute_unit_ranks(self.bloc_round.scores)[self.unit_score.unit_id]

    @cached_property
    def bloc_and_council_votes(self) -> list[BodyVote]:
        case = self.nomination
        votes = []
        if self.bloc_round:
            votes.append(build_bloc_vote(self._ctx, self.summary, case.id, self.bloc_round, self.award_rule))

        station = case.review_body
        if station and self.sitting:
            votes.append(build_council_vote(self.summary, case.id, self.sitting, self.award_rule, station))
        elif station:  # no sitting has the case yet, or the user may not read it
            vote = BodyVote(
                station=station,
                body_name=self._ctx.get_label("station", station),
                is_secret=self.award_rule.council_ballot.secret,
                is_hidden=not self.is_central_staff,
            )
            votes.append(vote)
        return votes


class PastNominationView(NominationView):
    """A read-only view of a nomination as it was at the end of a past day."""

    @cached_property
    def audit_entries(self) -> tuple[SealedEntry, ...]:
        return tuple(
            sealed_entry for sealed_entry in super().audit_entries if sealed_entry.entry.at <= self._ctx.as_of_time
        )

    @cached_property
    def open_tasks(self) -> tuple[Task, ...]:
        return list_open_tasks(self.nomination)

    user_tasks: list[Task] = []  # noqa: RUF012
    sitting: Sitting | None = None
