"""The page of one nomination: progress, papers, eligibility, scores, votes, history and acts.

Each tab has its own URL; the header and the acts appear on all of them.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any

from starlette.responses import RedirectResponse, Response

from api.pages.base.act_forms import (
    FileField,
    Offer,
    Offers,
    build_forms,
    do_act,
    list_agencies,
    list_recent_reasons,
    takes_papers_of,
)
from api.pages.base.case_page import ProgressStep, StepStanding, Tab
from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.rounds.scores import build_score_grid
from api.services.papers import of_decisions, of_nominations, previews, sources
from api.services.queries.explanations import (
    EligibilityShown,
    FindingShown,
    build_eligibility_response,
    find_rulebook,
    judge_for_reader,
    tasks_of,
)
from api.services.queries.finding_text import format_used_fact
from api.services.queries.retention import Archived, find_archived, list_missing_papers
from api.services.visibility import check_visible, find_visible_nomination, may_read, may_read_round
from api.web.routing import page_router
from api.web.templating import Awaited, case_address, gather_tasks, paper_address
from suyton.adapters.documents.uploads.previews import PREVIEWABLE_MEDIA_TYPES
from suyton.adapters.rules.retention import retention
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import Role
from suyton.domain.documents import MEDIA_TYPES, DocumentKind, DocumentReference
from suyton.domain.errors import DomainError, Unknown
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.explanation import (
    ROUTE_COMPLETED_STAGES,
    Explanation,
    Stop,
    explain,
    last_at_station,
    stations_left,
)
from suyton.domain.nomination.explanation import StationStanding as Stand
from suyton.domain.nomination.incidents import HoldCause, Outcome
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.tasks import awaited_tasks
from suyton.domain.record.record import Answer
from suyton.domain.request import Request
from suyton.domain.round.bloc_round import BlocRound, RoundAct, RoundStage
from suyton.domain.round.score_table import ScoreLine, ranks
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import Station, SubjectKind, Unproven
from suyton.domain.sitting.minutes import (
    LineMinutes,
    MinutesData,
    RoundMinutes,
    minutes_of,
    minutes_of_round,
)
from suyton.domain.sitting.sitting import COUNTED
from suyton.domain.sitting.state import Sitting, SittingStage
from suyton.domain.task import Task

router = page_router("/nominations/{nomination_id}")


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
        self.nomination = find_visible_nomination(
            self._records, ctx.visibility, nomination_id, ctx.on
        )
        self.address = case_address(self.nomination.chain)
        self.is_own = ctx.actor.holds(Role.UNIT_OFFICER, self.nomination.unit_id, ctx.now)
        # A record may hold a disciplinary measure, so the unit and central offices read it, not the
        # bloc.
        self.reads_record = may_read(ctx.visibility, self.nomination.unit_id)
        self.is_central = ctx.visibility.has_all_of(self.nomination.province_id)

    @cached_property
    def rulebook(self) -> Rulebook:
        return self._ctx.container.rulebooks.of(self.nomination)

    @cached_property
    def rule(self) -> AwardRule:
        """The rule of the nomination's award."""
        return self.rulebook.award(self.nomination.award_id)

    @cached_property
    def entries(self) -> tuple[SealedEntry, ...]:
        """The case's audit entries."""
        return self._records.chain(self.nomination.chain, self._ctx.visibility)

    @cached_property
    def tasks(self) -> tuple[Task, ...]:
        """The open tasks on the case and its current body; its own unit sees no other unit's."""
        found = tasks_of(self._records, self.nomination, self._ctx.visibility)
        if not self.is_own:
            return found
        return tuple(one for one in found if one.role != Role.UNIT_OFFICER or self._is_units(one))

    def _is_units(self, task: Task) -> bool:
        """Return whether the task is the unit's own work, not a cross-check of another unit."""
        return task.scope_id == self.nomination.unit_id and task.act != RoundAct.CROSS_CHECK_SCORE

    @property
    def own_tasks(self) -> list[Task]:
        """The user's own tasks; those of the round only if they fall to the case's unit."""
        return [
            task
            for task in self._ctx.tasks_near(*dict.fromkeys(one.subject for one in self.tasks))
            if task in self.tasks
            and (not task.subject.startswith("round:") or (self.is_own and self._is_units(task)))
        ]

    @cached_property
    def why(self) -> Explanation:
        """The explanation of why the case is at its current stage."""
        entries = [sealed.entry for sealed in self.entries]
        left_at = last_at_station(entries)
        return explain(self.nomination, self.rulebook, self.tasks, self._ctx.moment, left_at)

    @cached_property
    def round(self) -> BlocRound | None:
        """The case's round, if it has one and the user may read it."""
        if not self.nomination.round_id:
            return None
        round_ = self._records.round(self.nomination.round_id)
        return round_ if may_read_round(self._ctx.visibility, round_) else None

    @cached_property
    def sitting(self) -> Sitting | None:
        """The sitting that reviews or reviewed the case; only for the central offices."""
        if not self.nomination.sitting_id or not self.is_central:
            return None
        return self._records.sitting(self.nomination.sitting_id)

    @cached_property
    def eligibility(self) -> EligibilityShown | None:
        """Today's eligibility; None for a closed case, whose verdict is in the audit log."""
        if self.nomination.is_closed or not self.reads_record:
            return None
        ctx = self._ctx
        subject_records = ctx.container.database.subject_records
        judgement = judge_for_reader(
            subject_records, self.nomination, self.rulebook, ctx.now, ctx.visibility
        )
        return build_eligibility_response(
            self.nomination, judgement, ctx.container.wording, ctx.language
        )

    @cached_property
    def conditions(self) -> Mapping[Answer, list[FindingShown]]:
        """The findings for the ground that is closest to being met, grouped by answer."""
        found = self.eligibility.findings if self.eligibility else ()
        ground = self.eligibility.ground if self.eligibility else ""
        near = [one for one in found if one.ground in {"", ground}]
        return {answer: [one for one in near if one.answer is answer] for answer in Answer}

    @property
    def is_past_retention(self) -> bool:
        """Whether the dossier's retention period has ended."""
        until = retention().keep_until(self.nomination, self.rule.decided_by)
        return until is not None and until < self._ctx.today

    @property
    def archived(self) -> Archived | None:
        """The dossier's status in the historical archive; only for the central offices."""
        if not self.is_central:
            return None
        return find_archived(
            self._ctx.container.database, self._ctx.container.rulebooks, self.nomination
        )

    @property
    def missing(self) -> list[str]:
        """The kinds of paper requested from the unit, or required by the rules and missing."""
        lacking = list_missing_papers(self.nomination, self._ctx.container.rulebooks)
        return list(dict.fromkeys((*self.nomination.to_bring, *lacking)))

    @property
    def latest(self) -> str:
        """The code of an open case's latest outcome, unless the page shows it elsewhere."""
        is_shown_elsewhere = (
            self.nomination.is_closed or self.nomination.outcome in OUTCOMES_SHOWN_ELSEWHERE
        )
        return "" if is_shown_elsewhere else self.nomination.outcome

    @cached_property
    def may_resubmit(self) -> bool:
        """Whether the user may resubmit the dossier."""
        return of_nomination.Resubmit in of_nomination.open_requests(
            self.nomination, self._ctx.actor, self._ctx.now
        )

    @property
    def is_late(self) -> bool:
        """Whether an awaited party has missed a deadline."""
        return any(party.late for party in self.why.awaited)

    @property
    def may_record(self) -> bool:
        """Whether the user may add facts to the nominee's record."""
        body, now = self.nomination.standing_body_id, self._ctx.now
        return self.is_own or self._ctx.actor.holds(Role.STANDING_OFFICER, body, now)

    @cached_property
    def score(self) -> ScoreLine | None:
        """The unit's scores in the round; None for a person, whom blocs do not score."""
        if self.round is None or self.nomination.subject_id:
            return None
        return self.round.line(self.nomination.unit_id)

    @property
    def rank(self) -> int:
        """The unit's rank in its bloc; 0 before the scores are adopted."""
        if self.round is None or self.score is None or self.score.final_score is None:
            return 0
        return ranks(self.round.scores)[self.score.unit_id]

    @cached_property
    def votes(self) -> list["BodyVote"]:
        """The votes of the bloc and the council, as far as the user may see them."""
        found = [self._bloc_vote(self.round)] if self.round else []
        if self.nomination.review_body:
            found.append(self._council_vote())
        return found

    def _bloc_vote(self, round_: BlocRound) -> "BodyVote":
        again, name = round_.second, self.nomination.id
        is_on_latest = again is None or name in {one.nomination_id for one in again.slate}
        is_open = round_.stage is RoundStage.BALLOTING and is_on_latest
        minutes = minutes_of_round(round_, find_rulebook(self._ctx.container.rulebooks, round_))
        return BodyVote(
            body=round_.bloc_name,
            is_secret=self.rule.bloc_ballot.secret,
            at=round_.ballot_closes_at if is_on_latest else None,
            is_open=is_open,
            ballot_id=round_.ballot_id if again is None or is_on_latest else again.first.ballot_id,
            counted=None if is_open else self._counted(minutes),
        )

    def _council_vote(self) -> "BodyVote":
        is_secret, sitting = self.rule.council_ballot.secret, self.sitting
        if sitting is None:
            body = self._ctx.term("station", self.nomination.review_body)
            return BodyVote(body=body, is_secret=is_secret, is_hidden=not self.is_central)
        is_counted = sitting.stage in COUNTED
        return BodyVote(
            body=sitting.council_name,
            is_secret=is_secret,
            at=sitting.meets_at,
            is_open=sitting.stage is SittingStage.VOTING,
            ballot_id=sitting.ballot_id,
            counted=self._counted(minutes_of(sitting)) if is_counted else None,
        )

    def _counted(self, minutes: RoundMinutes | MinutesData | None) -> "VoteTotals | None":
        lines = minutes.lines if minutes else ()
        mine = (one for one in lines if one.nomination_id == self.nomination.id)
        return next((VoteTotals(one, minutes.quorum_needed) for one in mine if minutes), None)


class PastCase(NominationView):
    """A read-only view of a nomination at the end of the past day that the page shows."""

    @cached_property
    def entries(self) -> tuple[SealedEntry, ...]:
        """The case's audit entries up to that day."""
        return tuple(one for one in super().entries if one.entry.at <= self._ctx.moment)

    @cached_property
    def tasks(self) -> tuple[Task, ...]:
        """The tasks that were open on the case itself."""
        return awaited_tasks(self.nomination)

    own_tasks: list[Task] = []  # noqa: RUF012
    sitting: Sitting | None = None


@dataclass(frozen=True)
class VoteTotals:
    """The case's line of a vote count, and the quorum."""

    line: LineMinutes
    quorum: int


@dataclass(frozen=True, kw_only=True)
class BodyVote:
    """One body's vote on the case."""

    body: str
    is_secret: bool
    at: datetime | None = None
    """When the ballot closes or closed, or when the body meets."""
    is_open: bool = False
    is_hidden: bool = False
    """Whether the count is hidden from the user."""
    ballot_id: str = ""
    counted: VoteTotals | None = None


# --- progress -------------------------------------------------------------------------------------


def steps(case: NominationView, ctx: PageContext) -> Iterator[ProgressStep]:
    """Yield a case's progress steps, up to the step at which it ended, if it did.

    A finished step shows its date, the current one its deadline, and a future one the days allowed.
    """
    nomination = case.nomination
    left = stations_left(nomination, (sealed.entry for sealed in case.entries))
    if nomination.proposed_at:
        yield _make_done_step(ctx, "proposed", nomination.proposed_at)
    for stop in case.why.route:
        if stop.standing is Stand.DONE:
            yield _make_done_step(ctx, stop.station, left.get(stop.station))
        elif stop.standing is Stand.HERE:
            yield _make_current_step(case, ctx, stop.station)
        elif stop.standing is Stand.ENDED_HERE:
            ended = ctx.due(nomination.stage_since).day
            yield ProgressStep(ctx.term("step", stop.station), StepStanding.ENDED, ended)
        elif stop.standing is Stand.TO_COME:
            given = _time_given(ctx, stop)
            yield ProgressStep(ctx.term("step", stop.station), StepStanding.TO_COME, given)
    if nomination.stage is NominationStage.FORWARDED:
        awaited = ctx.say("page.nomination.decided_above")
        yield ProgressStep(ctx.term("step", "awarded"), StepStanding.NOW, awaited)
    elif nomination.stage in ROUTE_COMPLETED_STAGES:
        is_above = nomination.is_decided_above
        at = nomination.decided_at if is_above else left.get(nomination.route[-1])
        yield _make_done_step(ctx, "awarded", at)
    elif not nomination.is_closed:
        yield ProgressStep(ctx.term("step", "awarded"), StepStanding.TO_COME)


def _make_done_step(ctx: PageContext, name: str, at: datetime | None) -> ProgressStep:
    return ProgressStep(ctx.term("step", name), StepStanding.DONE, ctx.due(at).day if at else "")


def _make_current_step(case: NominationView, ctx: PageContext, station: Station) -> ProgressStep:
    name, agency_role = ctx.term("step", station), Role.AGENCY_OFFICER
    limits = [one.until for one in case.tasks if one.until and one.role != agency_role]
    if case.nomination.is_held:
        return ProgressStep(name, StepStanding.NOW, ctx.say("page.nomination.held"))
    if case.sitting and case.sitting.stage is SittingStage.CONVENED:
        meets = ctx.due(case.sitting.meets_at).day
        return ProgressStep(name, StepStanding.NOW, ctx.say("page.nomination.meets", day=meets))
    until = min(limits, default=None)
    if until is None:
        return ProgressStep(name, StepStanding.NOW)
    return ProgressStep(name, StepStanding.NOW, ctx.distance(until), ctx.due(until).is_late)


def _time_given(ctx: PageContext, stop: Stop) -> str:
    """Format the working days that the rules allow a station; empty if they set none."""
    given = (dict(one.facts).get("days") for one in stop.rules)
    days = next(filter(None, given), None)
    return ctx.say("page.nomination.within", days=days) if days else ""


def describe_case_holder(case: NominationView, ctx: PageContext, awaited: list[Awaited]) -> str:
    """Describe who has the case and since when; empty once it is closed."""
    people = [who for one in awaited for who in one.people]
    if case.nomination.is_closed or not people:
        return ""
    day = ctx.since(min(one.since for one in awaited))
    if case.own_tasks:
        return ctx.say("page.nomination.with_you", day=day)
    if len(people) > 1:
        return ctx.say("page.nomination.with_many", count=len(people), day=day)
    return ctx.say("page.held_by", who=people[0], day=day)


# --- tabs -----------------------------------------------------------------------------------------


@dataclass(frozen=True)
class PaperPreview:
    """The preview of a paper: its pages, its text, or why it cannot be shown."""

    leaves: previews.PaperShown | None = None
    text: str = ""
    fault: str = ""


@dataclass(frozen=True)
class CasePaper:
    """A paper of the case: its key in the URL, label, download URL and lazy preview."""

    key: str
    name: str
    file: str
    look: Callable[[], PaperPreview]
    size: int = 0
    word: str = ""
    """The URL of an editable Word draft."""


def papers_of(case: NominationView, ctx: PageContext) -> Iterator[CasePaper]:
    """Yield the uploaded papers, the achievement report first, then the generated ones."""
    nomination, folder = case.nomination, f"{case.address}/papers"
    report = DocumentKind.ACHIEVEMENT_REPORT
    for paper in sorted(nomination.dossier, key=lambda one: one.kind != report):
        name, look = (
            _label_uploaded_paper(case, ctx, paper),
            partial(_preview_uploaded_paper, ctx, paper),
        )
        key, file = paper.sha256[:12], paper_address(paper)
        yield CasePaper(key, name, file, look, size=paper.size)
    kinds = {paper.kind for paper in nomination.dossier}
    of_case = ctx.container.papers, nomination.id
    reader = sources.Reader(ctx.actor, ctx.now, ctx.visibility)
    for kind in reversed(of_nominations.nomination_papers(ctx.visibility, nomination)):
        name, file = ctx.term("paper", kind), f"{folder}/{kind}"
        if kind in kinds:
            name = ctx.say("page.nomination.by_template", name=name)
        word = f"{folder}/drafts/{kind}"
        render = partial(of_nominations.nomination_paper, *of_case, kind, reader)
        yield CasePaper(
            kind, name, file, partial(_preview_rendered_paper, ctx, render, file), word=word
        )
    for notice in of_decisions.notices(ctx.visibility, nomination):
        name, file = ctx.term("drawn", notice), f"{folder}/notices/{notice}"
        render = partial(of_decisions.render_notice, *of_case, notice, ctx.visibility)
        yield CasePaper(notice, name, file, partial(_preview_rendered_paper, ctx, render, file))


def _label_uploaded_paper(case: NominationView, ctx: PageContext, paper: DocumentReference) -> str:
    """Return a paper's label, adding sender and date if the dossier has several of its kind."""
    name = ctx.term("paper", paper.kind)
    if sum(one.kind == paper.kind for one in case.nomination.dossier) == 1:
        return name
    sent = next(sealed.entry for sealed in case.entries if paper in sealed.entry.attachments)
    is_own = sent.role == Role.UNIT_OFFICER
    key = "page.nomination.by_unit" if is_own else "page.nomination.by_bloc"
    return ctx.say(key, name=name, day=ctx.due(sent.at).day)


def _preview_rendered_paper(
    ctx: PageContext, render: Callable[[], sources.RenderedFile], file: str
) -> PaperPreview:
    try:
        return PaperPreview(previews.build_paper_preview(render().content, file))
    except DomainError as refusal:  # such as a character in no font; still show the case
        return PaperPreview(fault=ctx.refused(refusal))


TEXT_AT_MOST = 100_000
"""How many bytes of a text file are previewed."""


def _preview_uploaded_paper(ctx: PageContext, paper: DocumentReference) -> PaperPreview:
    try:
        if paper.media_type in PREVIEWABLE_MEDIA_TYPES:
            address, words = f"/papers/{paper.sha256}", ctx.container.previews.words(paper.sha256)
            return PaperPreview(previews.PaperShown(address, words, paper.sha256))
        if paper.media_type == MEDIA_TYPES["txt"]:
            with ctx.container.store.open(paper.sha256) as content:
                return PaperPreview(text=content.read(TEXT_AT_MOST).decode(errors="replace"))
    except DomainError:  # unreadable, or missing from the store
        return PaperPreview(fault=ctx.say("page.nomination.not_opened"))
    return PaperPreview(fault=ctx.say("page.nomination.not_shown"))


def tabs(case: NominationView, ctx: PageContext) -> Iterator[Tab]:
    """Yield the tabs that the user may see, each with a count or short summary."""
    say, here = ctx.say, case.address
    papers = list(papers_of(case, ctx))
    address = here
    if case.may_resubmit:
        count = len(case.nomination.to_bring)
        yield Tab(here, say("page.to_bring.title"), str(count) if count else "")
        address = f"{here}?paper={papers[0].key}"
    is_open = "paper" in ctx.asked
    yield Tab(address, say("page.nomination.papers"), str(len(papers)), is_open)
    if case.reads_record:
        unclear = len(case.conditions[Answer.CANNOT_TELL])
        summary = say("page.nomination.unclear", count=unclear) if unclear else ""
        yield Tab(f"{here}/eligibility", say("page.nomination.eligibility"), summary)
    if case.score:
        score = case.score.final_score or case.score.latest
        yield Tab(f"{here}/scores", say("page.nomination.scores"), ctx.number(score))
    if case.votes:
        counted = [one.counted.line for one in case.votes if one.counted]
        summary = f"{counted[-1].yes}/{counted[-1].of}" if counted else ""
        yield Tab(f"{here}/votes", say("page.nomination.votes"), summary)
    yield Tab(f"{here}/history", say("page.nomination.history"), str(len(case.entries)))


@router.get("")
def show_papers(nomination_id: str, ctx: AnyDay, paper: str = "") -> Response:
    """Show a nomination with a preview of one paper, by default the first.

    A user who must complete the dossier sees what is missing instead. With `on`, the case is shown
    as it was at the end of that day.
    """
    if ctx.on:
        return render_past_nomination(ctx, nomination_id)
    case = NominationView(ctx, nomination_id)
    if case.may_resubmit and not paper:
        return _render_nomination_tab(ctx, case, "to_bring", done_here="resubmit")
    papers = list(papers_of(case, ctx))
    chosen = next((one for one in papers if one.key == paper), papers[0])
    return _render_nomination_tab(
        ctx, case, "papers", papers=papers, chosen=chosen, look=chosen.look()
    )


def render_past_nomination(ctx: PageContext, nomination_id: str) -> Response:
    """Render a nomination's progress, papers and history as of a past day, without acts."""
    case = PastCase(ctx, nomination_id)
    awaited = gather_tasks(case.tasks, ctx.names, ctx.dues)
    return ctx.page(
        "nomination/then.html",
        case=case,
        nomination=case.nomination,
        steps=list(steps(case, ctx)),
        awaited=awaited,
        holder=describe_case_holder(case, ctx, awaited),
    )


@router.get("/eligibility")
def show_eligibility(nomination_id: str, ctx: SignedIn) -> Response:
    """Show which conditions are met or not met, and what would settle the unclear ones."""
    case = NominationView(ctx, nomination_id)
    check_visible(case.reads_record, "nomination", nomination_id)
    grounds = {ground.id: ctx.name_of(ground) for ground in case.rule.grounds}
    said = partial(format_used_fact, ctx.container.wording, ctx.language)
    return _render_nomination_tab(ctx, case, "eligibility", grounds=grounds, used_said=said)


@router.get("/scores")
def show_scores(nomination_id: str, ctx: SignedIn) -> Response:
    """Show the unit's score in the round, by criterion if the bloc has a score table."""
    case = NominationView(ctx, nomination_id)
    round_, line = case.round, case.score
    if round_ is None or line is None:
        raise Unknown(noun="nomination", id=nomination_id)
    cells = build_score_grid(ctx, round_).of_unit(line) if round_.table else ()
    return _render_nomination_tab(ctx, case, "scores", criteria=cells)


@router.get("/votes")
def show_votes(nomination_id: str, ctx: SignedIn) -> Response:
    """Show the bloc's and the council's votes on the nomination."""
    case = NominationView(ctx, nomination_id)
    check_visible(bool(case.votes), "nomination", nomination_id)
    return _render_nomination_tab(ctx, case, "votes")


@router.get("/history")
def show_nomination_history(nomination_id: str, ctx: SignedIn) -> Response:
    """Show the nomination's audit log and the rules that determine its route."""
    return _render_nomination_tab(ctx, NominationView(ctx, nomination_id), "history")


@router.get("/explain")
def redirect_to_history(nomination_id: str) -> Response:
    """Redirect to the explanation on the history tab."""
    return RedirectResponse(f"{case_address(f'nomination:{nomination_id}')}/history#why", 308)


def _find_namesakes(ctx: PageContext, case: Nomination) -> tuple[Nomination, ...]:
    """Find nominations that may be for the same nominee, if the user is appraising this one."""
    is_appraiser = case.stage is NominationStage.IN_APPRAISAL and ctx.actor.holds(
        Role.STANDING_OFFICER, case.standing_body_id, ctx.now
    )
    return ctx.container.records.namesakes_of(case) if is_appraiser else ()


def _render_nomination_tab(
    ctx: PageContext, case: NominationView, part: str, *, done_here: str = "", **facts: Any
) -> Response:
    """Render one tab with the case's header and acts.

    `done_here` names an act whose form is the tab itself.
    """
    nomination = case.nomination
    offered = of_nomination.open_requests(nomination, ctx.actor, ctx.now)
    if of_nomination.DestroyDossier in offered and not case.is_past_retention:
        offered = tuple(one for one in offered if one is not of_nomination.DestroyDossier)
    here = [one for one in offered if one is not of_nomination.Propose]
    forms = build_forms(ctx, here, _offers(ctx, case, here))
    awaited_acts = {task.act for task in case.own_tasks}
    awaited = gather_tasks(case.tasks, ctx.names, ctx.dues)
    return ctx.page(
        f"nomination/{part}.html",
        case=case,
        nomination=nomination,
        steps=list(steps(case, ctx)),
        tabs=list(tabs(case, ctx)),
        # The acts that the user has a task for come first.
        forms=sorted(forms, key=lambda form: form.name not in awaited_acts),
        may_propose=of_nomination.Propose in offered,
        done_here=done_here,
        namesakes=_find_namesakes(ctx, nomination),
        awaited=awaited,
        holder=describe_case_holder(case, ctx, awaited),
        **facts,
    )


def _offer_appraisal(ctx: PageContext, case: NominationView, phrases: tuple[str, ...]) -> Offer:
    """Build the offer for passing appraisal, which needs a remark if conditions are unclear."""
    papers = [FileField("appraisal")]
    if case.eligibility is None or case.eligibility.answer is not Answer.CANNOT_TELL:
        return Offer(papers=papers, phrases={"remark": phrases})
    may_pass = case.rulebook.unproven is Unproven.NOTE
    unclear = len(case.conditions[Answer.CANNOT_TELL])
    lead = [ctx.say("page.eligibility.open", count=unclear)] if may_pass else []
    return Offer(
        papers=papers, lead=lead, required={"remark": may_pass}, phrases={"remark": phrases}
    )


def _offers(
    ctx: PageContext, case: NominationView, offered: Collection[type[Request[Nomination]]]
) -> Offers:
    """Build the case-specific options, defaults and file fields of each act's form."""
    say, term, nomination = ctx.say, ctx.term, case.nomination
    have = {paper.kind: paper.name for paper in nomination.dossier}
    open_questions, body = nomination.open_consultations, nomination.standing_body_id
    consultations = [(one.id, f"{one.agency_name}: {one.question}") for one in open_questions]
    own = {
        one.id
        for one in open_questions
        if ctx.actor.holds(Role.AGENCY_OFFICER, one.agency_id, ctx.now)
        or (one.letter and ctx.actor.holds(Role.STANDING_OFFICER, body, ctx.now))
    }
    answers = ("yes", term("agency_answer", "positive")), ("no", term("agency_answer", "negative"))
    causes = [one for one in HoldCause if one not in {HoldCause.CONSULTATION, HoldCause.UNSAID}]
    holds = [
        (one.id, f"{term('hold_cause', one.cause)}: {one.note or one.reason}")
        for one in nomination.open_holds
    ]
    agencies = list_agencies(ctx, nomination.unit_id) if of_nomination.Consult in offered else ()
    due = nomination.recovery.money_left_vnd if nomination.recovery else None
    asked_for = nomination.to_bring
    needed = case.rule.papers(nomination.kind, nomination.ground_id)
    particulars, is_person = (
        nomination.particulars,
        nomination.subject_kind is SubjectKind.INDIVIDUAL,
    )
    publication = nomination.publication
    objections = [(one.id, one.text) for one in publication.open_objections] if publication else []

    def recent_reasons(kind: type[Request[Nomination]]) -> tuple[str, ...]:
        return list_recent_reasons(ctx, kind) if kind in offered else ()

    return {
        of_nomination.PassAppraisal: _offer_appraisal(
            ctx, case, recent_reasons(of_nomination.PassAppraisal)
        ),
        of_nomination.Resubmit: Offer(
            defaults={
                "summary": nomination.summary,
                "honorific": particulars.honorific or "",
                "post": particulars.post,
                "address": particulars.address,
            },
            hidden=() if is_person else ("honorific", "post", "address"),
            papers=[
                FileField(kind, kind in asked_for, "" if kind in asked_for else have.get(kind, ""))
                for kind in dict.fromkeys((*asked_for, *needed))
            ],
        ),
        of_nomination.RecordUnitDecision: Offer(papers=[FileField("award_decision")]),
        of_nomination.ReturnForSupplement: Offer(
            {"to_bring": ctx.worded("paper", dict.fromkeys((*needed, "confirmation")))},
            required={"reason": False},
            phrases={"reason": recent_reasons(of_nomination.ReturnForSupplement)},
            takes_more=["to_bring"],
        ),
        of_nomination.Refuse: Offer(required={"ground": True}, is_grave=True),
        of_nomination.Withdraw: Offer(is_grave=True),
        of_nomination.OpenHold: Offer({"cause": ctx.worded("hold_cause", causes)}, is_grave=True),
        of_nomination.CloseHold: Offer({"hold_id": holds}),
        of_nomination.Consult: Offer({"agency_id": agencies}, takes_more=["agency_id"]),
        of_nomination.AnswerConsultation: Offer(
            {"consultation_id": [one for one in consultations if one[0] in own], "agrees": answers},
            papers=[FileField("agency_answer")],
        ),
        of_nomination.CloseConsultation: Offer({"consultation_id": consultations}),
        of_nomination.AnswerObjection: Offer({"objection_id": objections}),
        of_nomination.RecordRecovery: Offer(
            lead=[] if due is None else [say("page.incident.money_due", due=due)]
        ),
    }


@router.post("/acts/{name}")
@takes_papers_of(of_nomination.REQUESTS)
async def do_nomination_act(nomination_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act on a nomination."""

    def with_papers_kept(request: Request[Nomination]) -> Request[Nomination]:
        """Add to a resubmission the dossier's papers that were not replaced."""
        if not isinstance(request, of_nomination.Resubmit):
            return request
        replaced = {paper.kind for paper in request.dossier}
        before = ctx.container.records.nomination(nomination_id).dossier
        kept = (paper for paper in before if paper.kind not in replaced)
        return replace(request, dossier=(*kept, *request.dossier))

    again = partial(show_papers, nomination_id, ctx)
    chain = f"nomination:{nomination_id}"
    return await do_act(ctx, chain, of_nomination.REQUESTS, name, again, with_papers_kept)
