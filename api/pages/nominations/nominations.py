"""The page of one nomination, with a URL per tab: papers, eligibility, scores, votes and history."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any

from starlette.responses import RedirectResponse, Response

from api.pages.base.act_forms import (
    FileField,
    FormOptions,
    FormOptionsByRequest,
    allow_uploads_for,
    build_fillable_act_forms,
    list_agency_options,
    list_recent_reasons,
    submit_act_form,
)
from api.pages.base.case_page import ProgressStep, StepStatus, Tab
from api.pages.base.context import PageContext, SignedIn, SignedInAsOfDay
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, FormError
from api.pages.base.grouping import group_by
from api.pages.nominations.proposal_facts import describe_fact, load_nominee_facts, load_unconfirmed_facts
from api.pages.rounds.leading_places import list_awards_of_leaders
from api.pages.rounds.scores import build_score_grid
from api.services.acts.openings import derive_part_act_id
from api.services.annulled_votes import mark_annulled_results
from api.services.papers import of_decisions, of_nominations, previews, sources
from api.services.queries.allowances import AllowanceStatus, list_case_allowances
from api.services.queries.casework import CaseworkStatus, get_casework_status
from api.services.queries.explanations import (
    EligibilityShown,
    FindingShown,
    build_eligibility_response,
    find_rulebook,
    judge_eligibility_for_reader,
    list_nomination_and_parent_tasks,
)
from api.services.queries.finding_text import translate_fact_used_by_rule
from api.services.queries.retention import HandoverStatus, find_handover_status, list_missing_papers
from api.services.shared_rounds import limit_actor_to_case
from api.services.visibility import (
    check_visible,
    get_visible_nomination,
    get_visible_subject_facts,
    log_verdict_read,
    may_read_round,
    may_read_unit_data,
)
from api.web.routing import create_page_router
from api.web.templating import PendingAct, build_case_url, build_paper_download_url, group_pending_tasks
from suyton.adapters.documents.uploads.previews import PREVIEWABLE_MEDIA_TYPES
from suyton.adapters.rules.retention import load_retention_periods
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import Role
from suyton.domain.ballot.paper_count import PaperCount, PaperCounts, find_paper_count
from suyton.domain.documents import MEDIA_TYPES, DocumentKind, DocumentReference
from suyton.domain.errors import DomainError, Unknown
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.allowance_use import LIVE_STAGES
from suyton.domain.nomination.appraisal import Judgement
from suyton.domain.nomination.casework import build_casework_chain
from suyton.domain.nomination.copies import PossibleCopy
from suyton.domain.nomination.dossier_versions import DossierVersions, sort_dossier_versions
from suyton.domain.nomination.explanation import (
    ROUTE_COMPLETED_STAGES,
    Explanation,
    explain_case_status,
    find_last_station_stage,
    map_station_exit_times,
)
from suyton.domain.nomination.explanation import StationStanding as Stand
from suyton.domain.nomination.incidents import HoldCause, Outcome
from suyton.domain.nomination.nomination import Nomination, build_role_scopes
from suyton.domain.nomination.procedure import PROCEDURE, NominationAct, NominationStage
from suyton.domain.nomination.summary import CaseSummary, VoteResult
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.identity import describe_record
from suyton.domain.record.record import Answer, FactKind, RatingLevel, build_fact_code
from suyton.domain.request import Request
from suyton.domain.round.ballot import has_missed_ballot
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundAct, RoundStage
from suyton.domain.round.score_table import ScoreLine, compute_unit_ranks
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import Station, SubjectKind, Unproven
from suyton.domain.sitting.minutes import (
    MinutesData,
    RoundMinutes,
    build_round_minutes,
    build_sitting_minutes,
)
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.sitting import COUNTED_STAGES
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task
from suyton.papers.merits import format_merit_citation

router = create_page_router("/nominations/{nomination_id}")


OUTCOMES_SHOWN_ELSEWHERE = frozenset(
    {
        *(Outcome.HELD, Outcome.HOLD_CONFIRMED, Outcome.LATE, Outcome.LATENESS_WAIVED),
        *(Outcome.AGENCY_AGREED, Outcome.AGENCY_OBJECTED, Outcome.AGENCY_SILENT),
        *(Outcome.AGENCY_SILENCE_CONSENTS, Outcome.AGENCY_DISPENSED, Outcome.COMPLAINT_UPHELD),
    }
)
"""Outcomes that the page already shows with the hold, consultation, lateness or complaint."""


class NominationView:
    """A nomination as the user may read it; related data is loaded lazily."""

    def __init__(self, ctx: PageContext, nomination_id: str) -> None:
        """Load the nomination, or raise `Unknown` if the user may not read it."""
        self._ctx = ctx
        self._records = ctx.container.records
        self.nomination = get_visible_nomination(self._records, ctx.visibility, nomination_id, ctx.on)
        self.address = build_case_url(self.nomination.chain)
        self.is_own = ctx.actor.holds(Role.UNIT_OFFICER, self.nomination.unit_id, ctx.now)
        # A record may hold a disciplinary measure, so the unit and central offices read it, not the
        # bloc.
        self.reads_record = may_read_unit_data(ctx.visibility, self.nomination.record_unit_id)
        self.is_central = ctx.visibility.can_read_whole_province(self.nomination.province_id)

    @cached_property
    def rulebook(self) -> Rulebook:
        return self._ctx.container.rulebooks.of(self.nomination)

    @cached_property
    def award_rule(self) -> AwardRule:
        return self.rulebook.award(self.nomination.award_id)

    @cached_property
    def audit_entries(self) -> tuple[SealedEntry, ...]:
        return self._records.list_chain_entries(self.nomination.chain, self._ctx.visibility)

    @cached_property
    def dossier(self) -> DossierVersions:
        return sort_dossier_versions(self.nomination, self.audit_entries)

    @cached_property
    def casework(self) -> CaseworkStatus:
        if not self.is_central:
            return CaseworkStatus(None, ())
        return get_casework_status(self._ctx.container.database, self.nomination, self._ctx.actor, self._ctx.now)

    @cached_property
    def casework_entries(self) -> tuple[SealedEntry, ...]:
        chain = build_casework_chain(self.nomination.id)
        return self._records.list_chain_entries(chain, self._ctx.visibility) if self.is_central else ()

    @cached_property
    def possible_copies(self) -> list[PossibleCopy]:
        if not _is_appraising(self._ctx, self.nomination):
            return []
        return self._ctx.container.database.copies.list_possible_copies(self.nomination, self._ctx.visibility)

    @cached_property
    def open_tasks(self) -> tuple[Task, ...]:
        """The tasks on the case and its round or sitting; a unit sees no other unit's."""
        found = list_nomination_and_parent_tasks(self._records, self.nomination, self._ctx.visibility)
        if not self.is_own:
            return found
        return tuple(one for one in found if one.role != Role.UNIT_OFFICER or self._is_nominating_units_task(one))

    def _is_nominating_units_task(self, task: Task) -> bool:
        """Return whether the task is the nominating unit's own work, not its cross-check of another unit."""
        return task.scope_id == self.nomination.unit_id and task.act != RoundAct.CROSS_CHECK_SCORE

    @property
    def own_tasks(self) -> list[Task]:
        """The user's own tasks; those of the round only if they fall to the case's unit."""
        return [
            task
            for task in self._ctx.list_tasks_for_same_acts(*dict.fromkeys(one.subject for one in self.open_tasks))
            if task in self.open_tasks
            and (not task.subject.startswith("round:") or (self.is_own and self._is_nominating_units_task(task)))
        ]

    @cached_property
    def stage_explanation(self) -> Explanation:
        entries = [sealed.entry for sealed in self.audit_entries]
        left_at = find_last_station_stage(entries)
        return explain_case_status(self.nomination, self.rulebook, self.open_tasks, self._ctx.as_of_time, left_at)

    @cached_property
    def bloc_round(self) -> BlocRound | None:
        """The case's round, if it has one and the user may read it."""
        if not self.nomination.round_id:
            return None
        round_ = self._records.get_round(self.nomination.round_id)
        return mark_annulled_results(self._records, round_) if may_read_round(self._ctx.visibility, round_) else None

    @cached_property
    def sitting(self) -> Sitting | None:
        """The sitting that reviews or reviewed the case; only for the central offices."""
        if not self.nomination.sitting_id or not self.is_central:
            return None
        return self._records.get_sitting(self.nomination.sitting_id)

    @cached_property
    def _judgement(self) -> Judgement | None:
        """Today's eligibility; None for a closed case, whose verdict is in the audit log."""
        if self.nomination.is_closed or not self.reads_record:
            return None
        ctx = self._ctx
        subject_records = ctx.container.database.subject_records
        judgement = judge_eligibility_for_reader(
            subject_records, self.nomination, self.rulebook, ctx.now, ctx.visibility
        )
        log_verdict_read(ctx.container.database, judgement.evidence.record, ctx.actor, ctx.now)
        return judgement

    @cached_property
    def eligibility(self) -> EligibilityShown | None:
        ctx, judgement = self._ctx, self._judgement
        if judgement is None:
            return None
        return build_eligibility_response(self.nomination, judgement, ctx.container.wording, ctx.language)

    def list_facts_to_settle(self, finding: FindingShown) -> Iterator[tuple[str, dict[str, str], str]]:
        """Yield kind, parts and code of each fact with which the appraiser can settle a condition in place.

        An award or an initiative needs its decision's details, so it is entered on the nominee's record.
        """
        for code in self._list_needed_codes(finding):
            kind, parts = parse_needed_fact_code(code)
            if (
                kind in {FactKind.ATTESTATION, FactKind.RATING, FactKind.SHARE, FactKind.MEMBER_HONOURS}
                and code not in self._entered_facts
            ):
                yield kind, parts, code

    def list_entered_facts(self, finding: FindingShown) -> list[RecordedFact]:
        """List the facts on record that leave a condition unclear: they are unconfirmed, or contradict each other."""
        return [one for code in self._list_needed_codes(finding) for one in self._entered_facts.get(code, ())]

    def _list_needed_codes(self, finding: FindingShown) -> tuple[str, ...]:
        if not (self._judgement and self.eligibility and _is_appraising(self._ctx, self.nomination)):
            return ()
        judged = self._judgement.verdict.findings[self.eligibility.findings.index(finding)]
        return judged.would_change if judged.answer is Answer.CANNOT_TELL else ()

    @cached_property
    def _entered_facts(self) -> Mapping[str, Sequence[RecordedFact]]:
        facts = load_nominee_facts(self._ctx, self.nomination)
        live = (one for one in facts if one.standing in {FactStanding.DECLARED, FactStanding.CONFIRMED})
        return group_by(live, lambda one: build_fact_code(one.content))

    @cached_property
    def summary(self) -> CaseSummary:
        """The summary. Before the appraisal, its citation follows the ground that is nearest to being met today."""
        case, ctx = self.nomination, self._ctx
        summary = ctx.load_case_summaries([case])[case.id]
        if summary.merit or ctx.on or case.decision_id or Station.UNIT_DECISION in case.route or not self.eligibility:
            return summary
        return replace(summary, merit=format_merit_citation(case, self.eligibility.ground))

    @cached_property
    def facts_to_confirm(self) -> list[tuple[RecordedFact, str]]:
        """The nominee's declared facts with their descriptions, if the user is appraising the case."""
        facts = load_unconfirmed_facts(self._ctx, self.nomination) if _is_appraising(self._ctx, self.nomination) else []
        return [(one, describe_fact(self._ctx, one.content)) for one in facts]

    @cached_property
    def allowances(self) -> list[AllowanceStatus]:
        """Today's use of its allowances; nothing on a past day, or once the case has ended without an award."""
        if self._ctx.on or self.nomination.stage not in {*LIVE_STAGES, NominationStage.IN_RECOVERY}:
            return []
        return list_case_allowances(self._ctx.container.database, self._ctx.visibility, self.nomination)

    @property
    def may_justify_excess(self) -> bool:
        """True if an allowance needs a reason that this user can give."""
        case, ctx = self.nomination, self._ctx
        acts = PROCEDURE.open_acts(case.stage, ctx.actor, build_role_scopes(case), ctx.now)
        return NominationAct.JUSTIFY_EXCESS in acts and any(one.needs_reason for one in self.allowances)

    @cached_property
    def findings_by_answer(self) -> Mapping[Answer, list[FindingShown]]:
        """The findings for the ground that is closest to being met."""
        found = self.eligibility.findings if self.eligibility else ()
        ground = self.eligibility.ground if self.eligibility else ""
        near = [one for one in found if one.ground in {"", ground}]
        return {answer: [one for one in near if one.answer is answer] for answer in Answer}

    @property
    def is_past_retention(self) -> bool:
        until = load_retention_periods().compute_last_retention_day(self.nomination, self.award_rule.decided_by)
        return until is not None and until < self._ctx.today

    @property
    def archive_status(self) -> HandoverStatus | None:
        """The dossier's handover to the archive; None unless the user is in the province's central offices."""
        if not self.is_central:
            return None
        return find_handover_status(self._ctx.container.database, self._ctx.container.rulebooks, self.nomination)

    @property
    def missing_paper_kinds(self) -> list[str]:
        lacking = list_missing_papers(self.nomination, self._ctx.container.rulebooks)
        return list(dict.fromkeys((*self.nomination.to_bring, *lacking)))

    @property
    def latest_outcome(self) -> str:
        """The outcome of the last act; empty if the case is closed or the page shows it elsewhere."""
        is_shown_elsewhere = self.nomination.is_closed or self.nomination.outcome in OUTCOMES_SHOWN_ELSEWHERE
        return "" if is_shown_elsewhere else self.nomination.outcome

    @cached_property
    def may_resubmit(self) -> bool:
        return of_nomination.Resubmit in of_nomination.list_available_requests(
            self.nomination, self._ctx.actor, self._ctx.now
        )

    @property
    def has_missed_deadline(self) -> bool:
        return any(party.late for party in self.stage_explanation.awaited)

    @property
    def may_add_subject_facts(self) -> bool:
        body, now = self.nomination.standing_body_id, self._ctx.now
        return self.is_own or self._ctx.actor.holds(Role.STANDING_OFFICER, body, now)

    @cached_property
    def unit_scores(self) -> ScoreLine | None:
        """The unit's scores in the round; None for a person, whom blocs do not score."""
        if self.bloc_round is None or self.nomination.subject_id:
            return None
        return self.bloc_round.line(self.nomination.unit_id)

    @property
    def rank_in_bloc(self) -> int:
        """The unit's rank, or 0 before the scores are adopted."""
        if self.bloc_round is None or self.unit_scores is None or self.unit_scores.final_score is None:
            return 0
        return compute_unit_ranks(self.bloc_round.scores)[self.unit_scores.unit_id]

    @cached_property
    def bloc_and_council_votes(self) -> list["BodyVote"]:
        found = [self._build_bloc_vote(self.bloc_round)] if self.bloc_round else []
        if self.nomination.review_body:
            found.append(self._build_council_vote())
        return found

    def _build_bloc_vote(self, round_: BlocRound) -> "BodyVote":
        second_ballot, nomination_id = round_.second, self.nomination.id
        is_on_latest = second_ballot is None or nomination_id in {one.nomination_id for one in second_ballot.slate}
        is_open = round_.stage is RoundStage.BALLOTING and is_on_latest
        minutes = build_round_minutes(round_, find_rulebook(self._ctx.container.rulebooks, round_))
        return BodyVote(
            body=round_.bloc_name,
            is_secret=self.award_rule.bloc_ballot.secret,
            is_open=is_open,
            ballot_id=round_.ballot_id if second_ballot is None or is_on_latest else second_ballot.first.ballot_id,
            paper_counts=round_.paper_counts,
            counted=None if is_open else self._find_vote_totals(round_.chain, minutes),
        )

    def _build_council_vote(self) -> "BodyVote":
        is_secret, sitting = self.award_rule.council_ballot.secret, self.sitting
        if sitting is None:
            body = self._ctx.get_label("station", self.nomination.review_body)
            return BodyVote(body=body, is_secret=is_secret, is_hidden=not self.is_central)
        is_counted = sitting.stage in COUNTED_STAGES
        revoted = {one.nomination_id for one in sitting.second.slate} if sitting.second else set()
        is_first_count = bool(sitting.paper_counts) and self.nomination.id not in revoted
        return BodyVote(
            body=sitting.council_name,
            is_secret=is_secret,
            meets_at=sitting.meets_at,
            is_open=sitting.stage is SittingStage.VOTING,
            ballot_id=sitting.second.first.ballot_id if is_first_count and sitting.second else sitting.ballot_id,
            paper_counts=sitting.paper_counts,
            counted=self._find_vote_totals(sitting.chain, build_sitting_minutes(sitting)) if is_counted else None,
        )

    def _find_vote_totals(self, chain: str, minutes: RoundMinutes | MinutesData | None) -> "VoteTotals | None":
        result = next((one for one in self.summary.votes if one.chain == chain), None)
        if result is None or minutes is None:
            return None
        needed = next(one.needed for one in minutes.lines if one.nomination_id == self.nomination.id)
        return VoteTotals(result, needed, minutes.quorum_needed)


class PastNominationView(NominationView):
    """A read-only view of a nomination as it was at the end of a past day."""

    @cached_property
    def audit_entries(self) -> tuple[SealedEntry, ...]:
        return tuple(one for one in super().audit_entries if one.entry.at <= self._ctx.as_of_time)

    @cached_property
    def open_tasks(self) -> tuple[Task, ...]:
        return list_open_tasks(self.nomination)

    own_tasks: list[Task] = []  # noqa: RUF012
    sitting: Sitting | None = None


@dataclass(frozen=True)
class VoteTotals:
    line: VoteResult
    needed: int
    quorum: int


@dataclass(frozen=True, kw_only=True)
class BodyVote:
    body: str
    is_secret: bool
    meets_at: datetime | None = None
    is_open: bool = False
    is_hidden: bool = False
    ballot_id: str = ""
    counted: VoteTotals | None = None
    paper_counts: PaperCounts = ()

    @property
    def paper_count(self) -> PaperCount | None:
        return find_paper_count(self.paper_counts, self.ballot_id)


# --- progress -------------------------------------------------------------------------------------


def build_progress_steps(case: NominationView, ctx: PageContext) -> Iterator[ProgressStep]:
    """Yield the steps to the case's end, with the date of a past one and the deadline of the current."""
    nomination = case.nomination
    left_at = map_station_exit_times(nomination, (sealed.entry for sealed in case.audit_entries))
    if nomination.proposed_at:
        yield _make_done_step(ctx, "proposed", nomination.proposed_at)
    for stop in case.stage_explanation.route:
        if stop.standing is Stand.DONE:
            yield _make_done_step(ctx, stop.station, left_at.get(stop.station))
        elif stop.standing is Stand.HERE:
            yield _make_current_step(case, ctx, stop.station)
        elif stop.standing is Stand.ENDED_HERE:
            ended = ctx.build_deadline_view(nomination.stage_since).day
            yield ProgressStep(ctx.get_label("step", stop.station), StepStatus.ENDED, ended)
        elif stop.standing is Stand.TO_COME:
            yield ProgressStep(ctx.get_label("step", stop.station), StepStatus.TO_COME)
    if nomination.stage is NominationStage.FORWARDED:
        awaited = ctx.say("page.nomination.decided_above")
        yield ProgressStep(ctx.get_label("step", "awarded"), StepStatus.NOW, awaited)
    elif nomination.stage in ROUTE_COMPLETED_STAGES:
        is_above = nomination.is_decided_above
        at = nomination.decided_at if is_above else left_at.get(nomination.route[-1])
        yield _make_done_step(ctx, "awarded", at)
    elif not nomination.is_closed:
        yield ProgressStep(ctx.get_label("step", "awarded"), StepStatus.TO_COME)


def _make_done_step(ctx: PageContext, name: str, at: datetime | None) -> ProgressStep:
    return ProgressStep(ctx.get_label("step", name), StepStatus.DONE, ctx.build_deadline_view(at).day if at else "")


def _make_current_step(case: NominationView, ctx: PageContext, station: Station) -> ProgressStep:
    name, agency_role = ctx.get_label("step", station), Role.AGENCY_OFFICER
    limits = [one.until for one in case.open_tasks if one.until and one.role != agency_role]
    if case.nomination.is_held:
        return ProgressStep(name, StepStatus.NOW, ctx.say("page.nomination.held"))
    if case.sitting and case.sitting.stage is SittingStage.CONVENED:
        meets = ctx.build_deadline_view(case.sitting.meets_at).day
        return ProgressStep(name, StepStatus.NOW, ctx.say("page.nomination.meets", day=meets))
    until = min(limits, default=None)
    if until is None:
        return ProgressStep(name, StepStatus.NOW)
    return ProgressStep(
        name, StepStatus.NOW, ctx.format_days_to_deadline(until), ctx.build_deadline_view(until).is_late
    )


def describe_who_has_case(case: NominationView, ctx: PageContext, awaited: list[PendingAct]) -> str:
    people = [who for one in awaited for who in one.people]
    if case.nomination.is_closed or not people:
        return ""
    day = ctx.format_day_or_today(min(one.since for one in awaited))
    if case.own_tasks:
        officer = case.casework.officer if all(one.role is Role.STANDING_OFFICER for one in case.own_tasks) else None
        if officer and ctx.actor.account_id not in {officer.account_id, *officer.substitute_ids}:
            return ctx.say("page.held_by", who=ctx.name_lookup.names_by_account_id[officer.account_id], day=day)
        return ctx.say("page.nomination.with_you", day=day)
    if len(people) > 1:
        return ctx.say("page.nomination.with_many", count=len(people), day=day)
    return ctx.say("page.held_by", who=people[0], day=day)


# --- tabs -----------------------------------------------------------------------------------------


@dataclass(frozen=True)
class PaperPreview:
    leaves: previews.PdfPreview | None = None
    text: str = ""
    fault: str = ""


@dataclass(frozen=True)
class CasePaper:
    """A paper of a nomination; `file` is its download URL and `look` builds its preview."""

    key: str
    name: str
    file: str
    look: Callable[[], PaperPreview]
    size: int = 0
    word: str = ""
    """The URL of an editable Word draft."""
    is_folded: bool = False
    """True for an earlier version or a template, which the page folds away and does not count."""


def list_case_papers(case: NominationView, ctx: PageContext) -> Iterator[CasePaper]:
    """Yield the current papers, new ones and the achievement report first, then earlier versions and generated ones."""
    nomination, folder, dossier = case.nomination, f"{case.address}/papers", case.dossier
    new = dossier.mending.new_papers if dossier.mending else ()
    current = sorted(dossier.current, key=lambda one: (one not in new, one.kind != DocumentKind.ACHIEVEMENT_REPORT))
    for paper in (*current, *dossier.replaced):
        name = _format_upload_label(case, ctx, paper, is_new=paper in new and not nomination.is_closed)
        key, file = paper.sha256[:12], build_paper_download_url(paper)
        build_preview = partial(_preview_uploaded_paper, ctx, paper)
        yield CasePaper(key, name, file, build_preview, size=paper.size, is_folded=paper in dossier.replaced)
    kinds = {paper.kind for paper in nomination.dossier}
    of_case = ctx.container.papers, nomination.id
    reader = sources.Reader(ctx.actor, ctx.now, ctx.visibility)
    for kind in reversed(of_nominations.list_nomination_paper_kinds(ctx.visibility, nomination)):
        name, file = ctx.get_label("paper", kind), f"{folder}/{kind}"
        if kind in kinds:
            name = ctx.say("page.nomination.by_template", name=name)
        word = f"{folder}/drafts/{kind}"
        render = partial(of_nominations.render_nomination_pdf, *of_case, kind, reader)
        yield CasePaper(
            kind, name, file, partial(_preview_rendered_paper, ctx, render, file), word=word, is_folded=True
        )
    for notice in of_decisions.list_result_notices(ctx.visibility, nomination):
        name, file = ctx.get_label("drawn", notice), f"{folder}/notices/{notice}"
        render = partial(of_decisions.render_result_notice, *of_case, notice, ctx.visibility)
        yield CasePaper(notice, name, file, partial(_preview_rendered_paper, ctx, render, file))


def _format_upload_label(case: NominationView, ctx: PageContext, paper: DocumentReference, *, is_new: bool) -> str:
    """Label an upload by its kind. Say if it is new or replaced, or who sent it if there are several of that kind."""
    name, dossier = ctx.get_label("paper", paper.kind), case.dossier
    if is_new:
        return ctx.say("page.nomination.new_paper", name=name)
    if paper in dossier.current and sum(one.kind == paper.kind for one in dossier.current) == 1:
        return name
    sent = next(sealed.entry for sealed in case.audit_entries if paper in sealed.entry.attachments)
    key = "page.nomination.by_unit" if sent.role == Role.UNIT_OFFICER else "page.nomination.by_bloc"
    if paper in dossier.replaced:
        return ctx.say("page.nomination.replaced_paper", name=name, at=sent.at)
    return ctx.say(key, name=name, day=ctx.build_deadline_view(sent.at).day)


def _preview_rendered_paper(ctx: PageContext, render: Callable[[], sources.RenderedFile], url: str) -> PaperPreview:
    try:
        return PaperPreview(previews.build_paper_preview(render().content, url))
    except DomainError as refusal:  # such as a character in no font; still show the case
        return PaperPreview(fault=ctx.format_domain_error(refusal))


MAX_TEXT_PREVIEW_BYTES = 100_000


def _preview_uploaded_paper(ctx: PageContext, paper: DocumentReference) -> PaperPreview:
    try:
        if paper.media_type in PREVIEWABLE_MEDIA_TYPES:
            url, page_texts = f"/papers/{paper.sha256}", ctx.container.previews.words(paper.sha256)
            return PaperPreview(previews.PdfPreview(url, page_texts, paper.sha256))
        if paper.media_type == MEDIA_TYPES["txt"]:
            with ctx.container.store.open(paper.sha256) as content:
                return PaperPreview(text=content.read(MAX_TEXT_PREVIEW_BYTES).decode(errors="replace"))
    except DomainError:  # unreadable, or missing from the store
        return PaperPreview(fault=ctx.say("page.nomination.not_opened"))
    return PaperPreview(fault=ctx.say("page.nomination.not_shown"))


def build_nomination_tabs(case: NominationView, ctx: PageContext) -> Iterator[Tab]:
    say, case_url = ctx.say, case.address
    papers = list(list_case_papers(case, ctx))
    papers_url = case_url
    if case.may_resubmit:
        count = len(case.nomination.to_bring)
        yield Tab(case_url, say("page.to_bring.title"), str(count) if count else "")
        papers_url = f"{case_url}?paper={papers[0].key}"
    is_open = "paper" in ctx.query_params
    yield Tab(papers_url, say("page.nomination.papers"), str(len(case.dossier.current)), is_open)
    if case.reads_record:
        unclear = len(case.findings_by_answer[Answer.CANNOT_TELL])
        summary = say("page.nomination.unclear", count=unclear) if unclear else ""
        yield Tab(f"{case_url}/eligibility", say("page.nomination.eligibility"), summary)
    if case.unit_scores:
        score = case.unit_scores.final_score or case.unit_scores.latest
        yield Tab(f"{case_url}/scores", say("page.nomination.scores"), ctx.format_number(score))
    if case.bloc_and_council_votes:
        counted = [one.counted.line for one in case.bloc_and_council_votes if one.counted]
        summary = f"{counted[-1].yes}/{counted[-1].of}" if counted else ""
        yield Tab(f"{case_url}/votes", say("page.nomination.votes"), summary)
    yield Tab(f"{case_url}/history", say("page.nomination.history"), str(len(case.audit_entries)))


@router.get("")
def show_nomination_papers(nomination_id: str, ctx: SignedInAsOfDay, paper: str = "") -> Response:
    """Show a nomination with a preview of one paper, by default the first.

    A user who must complete the dossier sees what is missing instead. With `on`, the case is shown
    as it was at the end of that day.
    """
    if ctx.on:
        return render_past_nomination(ctx, nomination_id)
    case = NominationView(ctx, nomination_id)
    if case.may_resubmit and not paper:
        return _render_nomination_tab(ctx, case, "to_bring", done_here="resubmit")
    papers = list(list_case_papers(case, ctx))
    chosen = next((one for one in papers if one.key == paper), papers[0])
    return _render_nomination_tab(ctx, case, "papers", papers=papers, chosen=chosen, look=chosen.look())


def render_past_nomination(ctx: PageContext, nomination_id: str) -> Response:
    case = PastNominationView(ctx, nomination_id)
    awaited = group_pending_tasks(case.open_tasks, ctx.name_lookup, ctx.deadline_sources)
    return ctx.render_page(
        "nomination/then.html",
        case=case,
        nomination=case.nomination,
        steps=list(build_progress_steps(case, ctx)),
        awaited=awaited,
        holder=describe_who_has_case(case, ctx, awaited),
    )


@router.get("/eligibility")
def show_eligibility(nomination_id: str, ctx: SignedIn) -> Response:
    case = NominationView(ctx, nomination_id)
    check_visible(case.reads_record, "nomination", nomination_id)
    grounds = {ground.id: ctx.get_localized_name(ground) for ground in case.award_rule.grounds}
    format_fact = partial(translate_fact_used_by_rule, ctx.container.wording, ctx.language)
    return _render_nomination_tab(
        ctx,
        case,
        "eligibility",
        grounds=grounds,
        used_said=format_fact,
        awards_of_leaders=list_awards_of_leaders(ctx, case.bloc_round),
    )


@router.post("/facts")
@form_route(show_eligibility, "/nominations/{nomination_id}")
def confirm_nominee_facts(nomination_id: str, ctx: SignedIn, form: Form) -> AnyReceipt | None:
    """Confirm the ticked facts as the record's page does, except those that are confirmed by now."""
    records, receipt = ctx.container.database.subject_records, None
    nominee_id = NominationView(ctx, nomination_id).nomination.honoured_id
    facts = get_visible_subject_facts(records, nominee_id, ctx.visibility).facts
    ticked = [one for one in facts if one.id in form.get_all_values("fact_id")]
    if not ticked:
        raise FormError("no_fact_ticked")
    for fact in ticked:
        if fact.standing is not FactStanding.CONFIRMED:
            act_id = derive_part_act_id(ctx.actor, form.idempotency_key, fact.id)
            receipt = records.confirm(fact.subject_id, fact.id, ctx.actor, act_id, ctx.now)
    return receipt


@router.get("/scores")
def show_nomination_scores(nomination_id: str, ctx: SignedIn) -> Response:
    case = NominationView(ctx, nomination_id)
    round_, line = case.bloc_round, case.unit_scores
    if round_ is None or line is None:
        raise Unknown(noun="nomination", id=nomination_id)
    cells = build_score_grid(ctx, round_).list_unit_cells(line) if round_.table else ()
    return _render_nomination_tab(
        ctx, case, "scores", criteria=cells, awards_of_leaders=list_awards_of_leaders(ctx, round_)
    )


@router.get("/votes")
def show_nomination_votes(nomination_id: str, ctx: SignedIn) -> Response:
    case = NominationView(ctx, nomination_id)
    check_visible(bool(case.bloc_and_council_votes), "nomination", nomination_id)
    return _render_nomination_tab(ctx, case, "votes")


@router.get("/history")
def show_nomination_history(nomination_id: str, ctx: SignedIn) -> Response:
    return _render_nomination_tab(ctx, NominationView(ctx, nomination_id), "history")


@router.get("/explain")
def redirect_to_history(nomination_id: str) -> Response:
    return RedirectResponse(f"{build_case_url(f'nomination:{nomination_id}')}/history#why", 308)


def _find_namesakes_for_appraiser(ctx: PageContext, case: Nomination) -> tuple[Nomination, ...]:
    """Find nominations that may be for the same nominee, if the user is appraising this one."""
    return ctx.container.records.list_namesake_nominations(case) if _is_appraising(ctx, case) else ()


def _list_duplicates_for_appraiser(ctx: PageContext, case: Nomination) -> list[tuple[str, str]]:
    """List the id and description of other records that may be the nominee's, if the user is appraising the case."""
    found = ctx.container.database.subject_records.list_nominee_namesakes(case) if _is_appraising(ctx, case) else []
    return [(one.id, f"{describe_record(one)} ({ctx.name_lookup.get_unit_name(one.unit_id)})") for one in found]


def _is_appraising(ctx: PageContext, case: Nomination) -> bool:
    is_officer = ctx.actor.holds(Role.STANDING_OFFICER, case.standing_body_id, ctx.now)
    return is_officer and case.stage is NominationStage.IN_APPRAISAL


def _render_nomination_tab(
    ctx: PageContext, case: NominationView, part: str, *, done_here: str = "", **facts: Any
) -> Response:
    """Render one tab; `done_here` names an act whose form is the tab itself."""
    nomination = case.nomination
    actor = limit_actor_to_case(ctx.container.records, ctx.actor, nomination, ctx.now)
    offered = of_nomination.list_available_requests(nomination, actor, ctx.now)
    if of_nomination.DestroyDossier in offered and not case.is_past_retention:
        offered = tuple(one for one in offered if one is not of_nomination.DestroyDossier)
    if case.may_justify_excess:
        offered = tuple(dict.fromkeys((of_nomination.JustifyExcess, *offered)))
    here = [one for one in offered if one is not of_nomination.Propose]
    forms = build_fillable_act_forms(ctx, here, _build_act_form_options(ctx, case, here))
    awaited_acts = {task.act for task in case.own_tasks}
    awaited = group_pending_tasks(case.open_tasks, ctx.name_lookup, ctx.deadline_sources)
    return ctx.render_page(
        f"nomination/{part}.html",
        case=case,
        nomination=nomination,
        steps=list(build_progress_steps(case, ctx)),
        tabs=list(build_nomination_tabs(case, ctx)),
        # The acts that the user has a task for come first.
        forms=sorted(forms, key=lambda form: form.name not in awaited_acts),
        may_propose=of_nomination.Propose in offered,
        done_here=done_here,
        rating_levels=tuple(RatingLevel),
        describe_fact=partial(describe_fact, ctx),
        duplicates=_list_duplicates_for_appraiser(ctx, nomination),
        namesakes=_find_namesakes_for_appraiser(ctx, nomination),
        awaited=awaited,
        holder=describe_who_has_case(case, ctx, awaited),
        missed_ballot=case.bloc_round and has_missed_ballot(case.bloc_round, nomination),
        **facts,
    )


def _build_appraisal_form_options(
    ctx: PageContext, case: NominationView, suggested_remarks: tuple[str, ...]
) -> FormOptions:
    """Build the options. A pass despite unclear conditions needs a remark, for which no phrase is offered."""
    papers = [FileField("appraisal", is_rare=True)]
    if case.eligibility and case.eligibility.answer is Answer.NOT_ELIGIBLE:
        return FormOptions(papers=papers, lead=[ctx.say("page.eligibility.unmet")])
    if case.eligibility is None or case.eligibility.answer is not Answer.CANNOT_TELL:
        return FormOptions(papers=papers, phrases={"remark": suggested_remarks})
    may_pass = case.rulebook.unproven is Unproven.NOTE
    unclear = len(case.findings_by_answer[Answer.CANNOT_TELL])
    lead = [ctx.say("page.eligibility.open", count=unclear)] if may_pass else []
    return FormOptions(papers=papers, lead=lead, required={"remark": may_pass})


def _build_act_form_options(
    ctx: PageContext, case: NominationView, offered: Collection[type[Request[Nomination]]]
) -> FormOptionsByRequest:
    say, term, nomination = ctx.say, ctx.get_label, case.nomination
    file_names = {paper.kind: paper.name for paper in case.dossier.current}
    open_questions, body = nomination.open_consultations, nomination.standing_body_id
    consultations = [(one.id, ": ".join(filter(None, (one.agency_name, one.question)))) for one in open_questions]
    required_ids = {one.id for one in open_questions if one.is_required}
    answerable_ids = {
        one.id
        for one in open_questions
        if ctx.actor.holds(Role.AGENCY_OFFICER, one.agency_id, ctx.now)
        or (one.is_on_paper and ctx.actor.holds(Role.STANDING_OFFICER, body, ctx.now))
    }
    answers = ("yes", term("agency_answer", "positive")), ("no", term("agency_answer", "negative"))
    causes = [one for one in HoldCause if one not in {HoldCause.CONSULTATION, HoldCause.UNSAID}]
    holds = [(one.id, f"{term('hold_cause', one.cause)}: {one.note or one.reason}") for one in nomination.open_holds]
    agencies = list_agency_options(ctx, nomination.unit_id) if of_nomination.Consult in offered else ()
    due = nomination.recovery.money_left_vnd if nomination.recovery else None
    requested_papers = nomination.to_bring
    needed = case.award_rule.papers(nomination.kind, nomination.ground_id)
    particulars, is_person = (nomination.particulars, nomination.subject_kind is SubjectKind.INDIVIDUAL)
    publication = nomination.publication
    objections = [(one.id, one.text) for one in publication.open_objections] if publication else []

    def list_reasons_if_offered(kind: type[Request[Nomination]]) -> tuple[str, ...]:
        return list_recent_reasons(ctx, kind) if kind in offered else ()

    return {
        of_nomination.PassAppraisal: _build_appraisal_form_options(
            ctx, case, list_reasons_if_offered(of_nomination.PassAppraisal)
        ),
        of_nomination.Resubmit: FormOptions(
            defaults={
                "summary": nomination.summary,
                "merit": nomination.merit,
                "honorific": particulars.honorific or "",
                "post": particulars.post,
                "address": particulars.address,
            },
            hidden=() if is_person else ("honorific", "post", "address"),
            papers=[
                FileField(kind, kind in requested_papers, "" if kind in requested_papers else file_names.get(kind, ""))
                for kind in dict.fromkeys(
                    (*requested_papers, *needed, *(one.kind for one in case.dossier.sent_by_unit))
                )
            ],
        ),
        of_nomination.RecordUnitDecision: FormOptions(papers=[FileField("award_decision")]),
        of_nomination.ReturnForSupplement: FormOptions(
            {"to_bring": ctx.build_select_options("paper", dict.fromkeys((*needed, "confirmation")))},
            required={"reason": False},
            phrases={"reason": list_reasons_if_offered(of_nomination.ReturnForSupplement)},
            takes_more=["to_bring"],
        ),
        of_nomination.Refuse: FormOptions(required={"ground": True}, is_grave=True),
        of_nomination.AnnulPaperVote: FormOptions(is_grave=True),
        of_nomination.Withdraw: FormOptions(is_grave=True),
        of_nomination.OpenHold: FormOptions({"cause": ctx.build_select_options("hold_cause", causes)}, is_grave=True),
        of_nomination.CloseHold: FormOptions({"hold_id": holds}),
        of_nomination.Consult: FormOptions({"agency_id": agencies}, takes_more=["agency_id"]),
        of_nomination.AnswerConsultation: FormOptions(
            {"consultation_id": [one for one in consultations if one[0] in answerable_ids], "agrees": answers},
            papers=[FileField("agency_answer", needed=bool(answerable_ids) and answerable_ids <= required_ids)],
        ),
        of_nomination.CloseConsultation: FormOptions(
            {"consultation_id": [one for one in consultations if one[0] not in required_ids]}
        ),
        of_nomination.AnswerObjection: FormOptions({"objection_id": objections}),
        of_nomination.RecordRecovery: FormOptions(
            lead=[] if due is None else [say("page.incident.money_due", due=due)]
        ),
    }


@router.post("/acts/{name}")
@allow_uploads_for(of_nomination.REQUESTS)
async def do_nomination_act(nomination_id: str, name: str, ctx: SignedIn) -> Response:
    chain = f"nomination:{nomination_id}"

    redisplay = partial(show_nomination_papers, nomination_id, ctx)
    return await submit_act_form(ctx, chain, of_nomination.REQUESTS, name, redisplay)
