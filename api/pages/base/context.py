"""The page context: the user, visibility and rendering of one HTML request.

Pages hold no business rules. They ask the domain which acts are allowed, and their forms submit the
same acts as the JSON API, through `sent_forms.py`.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime
from enum import StrEnum
from functools import cached_property, partial
from http import HTTPStatus
from typing import Annotated, Any
from urllib.parse import urlencode
from uuid import uuid4

from fastapi import Depends, Request
from starlette.datastructures import FormData, QueryParams
from starlette.responses import HTMLResponse, RedirectResponse, Response

from api.errors import RETRY_AFTER_SECONDS
from api.pages.base.case_page import Queue, find_queue_position
from api.pages.base.case_titles import CaseTitles, find_case_in_fact
from api.pages.base.formatting import Words
from api.pages.base.forms import (
    RECEIPT_COOKIE,
    RECEIPT_SECONDS,
    AnyReceipt,
    Form,
    Refusal,
    receipt_from_cookie,
    receipt_to_cookie,
)
from api.pages.base.menu import REFERENCE_MENU, CountedBookmark, MenuItem, build_work_menu
from api.pages.base.nomination_filter import parse_past_day, read_filter
from api.services.imports.context import ImportContext
from api.services.queries.display_names import Names
from api.services.queries.explanations import DeadlineSources
from api.services.visibility import (
    check_visible,
    find_decision,
    find_round,
    find_sitting,
    may_read_nomination,
    province_for,
    staffed_province,
    visibility_of,
)
from api.web.auth.identity import identify_browser, language_of
from api.web.auth.passkeys import needs_passkey_check
from api.web.container import Container, container_of
from api.web.exemplars import find_exemplar
from api.web.templating import case_address, case_at
from suyton.adapters.persistence.form_drafts import FormDraft
from suyton.adapters.persistence.nomination_queries import NominationFilter, Visibility
from suyton.adapters.persistence.personal import Bookmark, Sidebar
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.adapters.spreadsheets.workbook import TABLE_ENDINGS
from suyton.domain.audit import SealedEntry
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.decision.decision import Decision
from suyton.domain.documents import is_list, is_scan
from suyton.domain.errors import Unknown
from suyton.domain.nomination.limits import ExplanationLine
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Procedure
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.edition import Edition
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task
from suyton.domain.units.organisation import Province
from suyton.ports import RulesInForce
from suyton.wording import Language

NOBODY = Actor("", "")

POSITION_PARAMS = ("cursor", "case", "nomination_id")
"""Query parameters that hold a position or selection in a list rather than a filter."""


@dataclass
class PageContext(Words):
    """The context of one page request: the user, the dependencies and rendering.

    `actor` is `NOBODY` unless the user is signed in.
    """

    request: Request
    container: Container
    language: Language
    now: datetime
    actor: Actor = NOBODY
    csrf: str = ""
    _near: dict[tuple[str, ...], tuple[Task, ...]] = field(default_factory=dict)
    about: str = ""
    saved_at: datetime | None = None
    """When the restored form draft was saved, if one is shown."""
    refusal: Refusal | None = None
    """A submitted form that was not carried out and is rendered again."""

    @cached_property
    def visibility(self) -> Visibility:
        """What the user may read."""
        provinces = self.names.provinces.values
        return visibility_of(self.container.records, self.actor, self.now, provinces)

    @cached_property
    def province_id(self) -> str:
        """The id of the province whose rules apply to the user."""
        provinces = self.names.provinces.values()
        return province_for(self.container.records, self.actor, self.now, provinces)

    @cached_property
    def rules(self) -> RulesInForce:
        """The province's rules for new cases."""
        return self.container.rulebooks.in_force(self.province_id)

    @cached_property
    def years(self) -> tuple[int, ...]:
        """The province's working years; after New Year, the year just ended comes first."""
        return self.rules.years_worked_on(self.today)

    @property
    def year(self) -> int:
        """The year that pages show by default."""
        return self.years[0]

    @property
    def register_year(self) -> int:
        """The year under which today's papers are numbered and filed."""
        return self.today.year

    @cached_property
    def importer(self) -> ImportContext:
        """The context in which the user imports a list."""
        return self.container.build_import_context(self.actor, self.now, self.language)

    @property
    def is_signed_in(self) -> bool:
        return self.actor is not NOBODY

    @cached_property
    def seen(self) -> int:
        """The number of audit entries on this page's case; forms and JavaScript send it back."""
        return self.container.database.watching.lengths([self.case]).get(self.case, 0)

    @property
    def address(self) -> str:
        """This page's path and query string."""
        url = self.request.url
        return f"{url.path}?{url.query}" if url.query else url.path

    @property
    def asked(self) -> QueryParams:
        """The query parameters."""
        return self.request.query_params

    @property
    def sent(self) -> Form:
        """The submitted form that is being shown again, or an empty form."""
        return self.refusal.form if self.refusal else Form(FormData())

    def given(self, name: str) -> str:
        """Return a value from the form being shown again, or without one from the query string."""
        return self.sent.text(name) if self.refusal else self.asked.get(name, "")

    def address_with(self, path: str = "", /, **changes: object) -> str:
        """Return this list's URL with changed query parameters and its position reset.

        None or "" removes a parameter. A list's whole state is in its URL, so that it can be
        shared, bookmarked, exported and returned to after an act.
        """
        unchanged = [
            (name, value)
            for name, value in self.asked.multi_items()
            if value and name not in changes and name not in POSITION_PARAMS
        ]
        query = urlencode(
            [*unchanged, *((name, value) for name, value in changes.items() if value)]
        )
        path = path or self.request.url.path
        return f"{path}?{query}" if query else path

    @property
    def records(self) -> RegisterQueries:
        """The database queries, as of the past day that the page shows, if any."""
        return self.container.records.as_of(self.on)

    def find_round(self, round_id: str) -> BlocRound:
        return find_round(self.records, self.visibility, round_id)

    def find_sitting(self, sitting_id: str) -> Sitting:
        return find_sitting(self.records, self.visibility, sitting_id)

    def find_decision(self, decision_id: str) -> Decision:
        return find_decision(self.records, self.visibility, decision_id)

    def find_staffed_province(self) -> str:
        """Return the province in whose central offices the user works, or raise `Unknown`."""
        return staffed_province(self.names.provinces.values(), self.actor, self.now)

    def list_provinces_for(
        self, procedure: Procedure[Any, Any], act: StrEnum, stage: StrEnum
    ) -> tuple[Province, ...]:
        """List the provinces in which the user may do an act that opens a case."""

        def may_act(one: Province) -> bool:
            where = {
                Role.STANDING_OFFICER: one.standing_body_id,
                Role.COUNCIL_SECRETARY: one.council_id,
                Role.RECORDS_CLERK: one.id,
            }
            return act in procedure.open_acts(stage, self.acting_person, where, self.now)

        return tuple(filter(may_act, self.names.provinces.values()))

    def first_known_day(self, chain: str) -> date | None:
        """Return the first day for which a round, sitting or decision has a past view."""
        return self.container.records.first_known_day(chain)

    @property
    def acting_person(self) -> Actor:
        """The actor to offer acts to; `NOBODY` when a past day is shown."""
        return NOBODY if self.on else self.actor

    @property
    def past_day_query(self) -> str:
        """The query string that makes a link show the same past day as this page."""
        return f"?on={self.on}" if self.on else ""

    @cached_property
    def tasks(self) -> tuple[Task, ...]:
        """The user's tasks, soonest due first."""
        return self.container.records.tasks(self.actor, self.now)

    def tasks_near(self, *cases: str) -> tuple[Task, ...]:
        """List the user's tasks on these cases, and those for the same acts on other cases.

        An office may have thousands of tasks, and a case page needs few. The result is cached.
        """
        if cases not in self._near:
            self._near[cases] = self.container.records.tasks_near(cases, self.actor, self.now)
        return self._near[cases]

    @property
    def menu(self) -> tuple[MenuItem, ...]:
        """The user's menu; pages that are not in it can still be opened by URL."""
        # Skip the count query if the tasks are already loaded.
        if "tasks" in vars(self):
            pieces = {one.piece: one.subject.partition(":")[0] for one in self.tasks}
            waiting = Counter(pieces.values())
        else:
            found = self.container.records.open_counts(self.actor, self.now)
            waiting = Counter({noun: one.tasks for noun, one in found.items()})
        return build_work_menu(self.actor, waiting, self.now)

    @property
    def looking_up(self) -> tuple[MenuItem, ...]:
        return REFERENCE_MENU

    @cached_property
    def beside(self) -> Sidebar:
        """The user's bookmarks and number of unread notices."""
        return self.container.database.personal.beside(self.actor, self.now)

    def cases(self, given: QueryParams) -> NominationFilter:
        """Parse query parameters into a nomination filter limited to what the user may read."""
        return read_filter(given, self.visibility, self.actor, self.now, self.names)

    @property
    def kept(self) -> tuple[CountedBookmark, ...]:
        """The user's bookmarks with their current counts."""
        return tuple(map(self._count_bookmark, self.beside.links))

    def _count_bookmark(self, link: Bookmark) -> CountedBookmark:
        """Add a count to a bookmark, but only if it filters for open cases, which are few."""
        path, _, query = link.address.partition("?")
        params = QueryParams(query)
        if path != "/nominations" or not params.get("only"):
            return CountedBookmark(link, None, is_late=False)
        found = self.container.records.stages(self.cases(params), self.now).values()
        return CountedBookmark(
            link, sum(one.cases for one in found), is_late=params["only"] == "late"
        )

    @property
    def appointments(self) -> list[Appointment]:
        """The user's current appointments; the first determines their home page."""
        return [one for one in self.actor.appointments if one.is_live(self.now)]

    @property
    def capacity(self) -> tuple[str, str]:
        """The labels of the role and scope of the user's first appointment."""
        if not (held := self.appointments):
            return "", ""
        return self.term("role", held[0].role), self.names.scope(held[0].role, held[0].scope_id)

    @property
    def roles(self) -> tuple[str, ...]:
        """The labels of the user's current roles, each with its scope."""
        return tuple(dict.fromkeys(map(self.office, self.appointments)))

    def retold(self, kept: str) -> str:
        """Translate a sentence that the service wrote to the audit log into the user's language."""
        return self.container.wording.retold(self.language, kept)

    def queue(self, subject: str, act: str = "") -> Queue | None:
        """Return a case's position in the user's task queue; None on a past day."""
        return None if self.on else find_queue_position(self.tasks_near(subject), subject, act)

    def next_after(self, done: str) -> Task | None:
        """Return the user's next task after an act on `done`, preferring the same case type.

        Returns None if the case on this page still has a task for the user.
        """
        if any(task.subject == self.case for task in self.tasks):
            return None
        noun = done.partition(":")[0]
        return min(self.tasks, key=lambda task: task.subject.split(":")[0] != noun, default=None)

    @cached_property
    def case(self) -> str:
        """The case (`noun:id`) that this page shows; empty on other pages."""
        return case_at(self.request.url.path)

    @cached_property
    def place(self) -> str:
        """The path under which this page's form drafts are saved, whichever URL led to it.

        A page may override it, and may describe its drafts in `about`.
        """
        return case_address(self.case) if self.case else self.request.url.path

    @property
    def drafts(self) -> tuple[FormDraft, ...]:
        """The user's saved but unsent forms, newest first."""
        return self.container.database.form_drafts.of(self.actor.account_id, self.now)

    def begun(self) -> Refusal | None:
        """Restore the user's latest form draft for this page, if there is one."""
        drafts = self.container.database.form_drafts
        found = next(iter(drafts.of(self.actor.account_id, self.now, self.place)), None)
        if found is None:
            return None
        self.saved_at = found.saved_at
        form = Form(FormData([("act", found.act), *found.typed]))
        return Refusal("", form, 200, papers=found.papers)

    def case_title(self, chain: str) -> str:
        """Return the display title of a case; empty if the user may not read it."""
        noun, _, subject = chain.partition(":")
        records = self.container.records
        try:
            if noun == "nomination":
                nomination = records.nomination(subject)
                check_visible(may_read_nomination(self.visibility, nomination), noun, subject)
                award = self.term("award_short", nomination.named_award)
                return f"{nomination.honoured_name}, {award}"
            if noun == "decision":
                decision = find_decision(records, self.visibility, subject)
                award = self.term("award_short", decision.award_id)
                return f"{self.decision_name(decision)}, {award}"
            if noun == "exemplar":
                return find_exemplar(self.container, subject, self.visibility).title
            return records.round(subject).bloc_name if noun == "round" else ""
        except Unknown:
            return ""

    def way_to(self, chain: str) -> str:
        """Return the URL of an audit chain's page; empty if there is none for this user."""
        is_admin_only = chain.startswith("subscription:")
        if is_admin_only and not self.actor.scopes(Role.ADMINISTRATOR, self.now):
            return ""
        return case_address(chain)

    def told_in(self, entries: Iterable[SealedEntry]) -> Mapping[tuple[str, str], str]:
        """Map each fact of these audit entries that refers to a case to that case's title."""
        facts = {fact for one in entries for fact in one.entry.facts.items()}
        cases = {fact: case for fact in facts if (case := find_case_in_fact(*fact))}
        titles = CaseTitles(self, self.visibility, cases.values())
        return {fact: titles.name(case) for fact, case in cases.items()}

    @cached_property
    def dues(self) -> DeadlineSources:
        return DeadlineSources(self.container.records, self.container.rulebooks)

    def clocks(self, nomination: Nomination) -> tuple[ExplanationLine, ...]:
        """Return a nomination's running and paused deadlines, with their legal clauses."""
        return self.dues.clocks(nomination, self.now)

    def pack_said(self, what: str, edition: Edition) -> str:
        """Translate a rule pack's `title` or `because`, falling back to the pack's own text."""
        text = self.term(f"pack_{what}", edition.pack)
        return str(getattr(edition, what)) if text == edition.pack else text

    def fresh_key(self) -> str:
        """Return a new idempotency key, so that submitting a form twice does one act."""
        return uuid4().hex

    def endings_of(self, paper: str) -> str:
        """Return the file extensions accepted for this kind of paper."""
        if is_scan(paper):
            return ".pdf,.jpg,.jpeg,.png"
        return TABLE_ENDINGS if is_list(paper) else self.file_endings

    def takes_several(self, paper: str) -> bool:
        """Return whether the upload field for this kind of paper accepts several files."""
        return is_scan(paper)

    @property
    def file_endings(self) -> str:
        """The allowed upload extensions, formatted for a file input's `accept` attribute."""
        kinds = self.container.settings.upload_kinds
        more = (".jpeg", ".jpe", ".jfif") if "jpg" in kinds else ()
        return ",".join((*(f".{kind}" for kind in kinds), *more))

    def page(self, template: str, *, refresh: int = 0, **facts: object) -> Response:
        """Render a template as the response; `refresh` reloads the page after that many seconds.

        Browsers do not cache it (see `SafeHeaders`). Going back fetches a new idempotency key, so a
        form that is filled in again counts as a new act.
        """
        receipt_cookie, refusal = self.request.cookies.get(RECEIPT_COOKIE, ""), self.refusal
        if refusal is None and self.case and facts.get("forms"):
            refusal = self.begun()
        elif refusal is not None and refusal.review is not None and refusal.review.said:
            template = refusal.review.page
        with self.container.database.read_snapshot():
            body = self.container.environment.get_template(template).render(
                ctx=self,
                say=self.say,
                term=self.term,
                spoken=self.spoken,
                said=self.said,
                cited=partial(self.container.wording.cited, self.language),
                retold=self.retold,
                time=self.time,
                number=self.number,
                names=self.names,
                now=self.moment,
                refusal=refusal,
                receipt=receipt_from_cookie(receipt_cookie),
                path=self.request.url.path,
                **facts,
            )
        response = HTMLResponse(body, 200 if refusal is None else refusal.status)
        if response.status_code == HTTPStatus.SERVICE_UNAVAILABLE:
            response.headers["Retry-After"] = str(RETRY_AFTER_SECONDS)
        if refresh:
            response.headers["Refresh"] = str(refresh)
        if receipt_cookie and self.request.headers.get("sec-fetch-dest", "document") == "document":
            # Keep the cookie when JavaScript fetches the page: the user would not see the receipt.
            response.delete_cookie(RECEIPT_COOKIE)
        return response

    def go_on(self, address: str, receipt: AnyReceipt | None = None) -> Response:
        """Redirect to `address`, passing the receipt in a cookie to be shown once."""
        response = RedirectResponse(address, 303)
        if receipt is not None:
            response.set_cookie(
                RECEIPT_COOKIE,
                receipt_to_cookie(receipt),
                max_age=RECEIPT_SECONDS,
                httponly=True,
                secure=self.container.settings.cookie_secure,
                samesite="lax",
            )
        return response


def build_context(request: Request) -> PageContext:
    """Create the page context, with the user identified if the session is valid."""
    container = container_of(request)
    ctx = PageContext(request, container, language_of(request), datetime.now(UTC))
    with container.database.outside_moment():
        found = identify_browser(request, ctx.now)
    if found is None or found.session is None:
        return ctx
    ctx.names.provinces = dict(found.provinces)
    ctx.actor = replace(found.actor, is_unproved=needs_passkey_check(found, ctx.now))
    ctx.csrf = found.session.csrf
    request.state.actor = ctx.actor
    return ctx


AnyContext = Annotated[PageContext, Depends(build_context)]


class SignInNeeded(Exception):
    """The user must sign in, and is then redirected back."""

    def __init__(self, ctx: PageContext, then: str = "") -> None:
        """Take in `then` the URL to return to after a form that cannot be reloaded."""
        self.ctx = ctx
        self._then = then
        super().__init__()

    @property
    def back(self) -> str:
        path = self.ctx.request.url.path
        page, is_act, _ = path.partition("/acts/")
        if self.ctx.request.method == "GET" or is_act:
            return page
        return self._then or case_address(self.ctx.case) or "/"


class PasskeyNeeded(SignInNeeded):
    """The user must confirm with their passkey before continuing."""


def signed_in(ctx: AnyContext) -> PageContext:
    """Return the page context, or raise `SignInNeeded` if the user is not signed in."""
    if not ctx.is_signed_in:
        raise SignInNeeded(ctx)
    if ctx.case and ctx.request.method == "GET":
        # Read the revision before the case, so that the page is never older than its revision.
        _ = ctx.seen
    return ctx


SignedIn = Annotated[PageContext, Depends(signed_in)]


def require_passkey(ctx: SignedIn) -> PageContext:
    """Return the page context, or raise `PasskeyNeeded` if passkey confirmation is pending."""
    if ctx.actor.is_unproved:
        raise PasskeyNeeded(ctx)
    return ctx


Proved = Annotated[PageContext, Depends(require_passkey)]


def apply_past_day(ctx: SignedIn, on: str = "") -> PageContext:
    """Return the page context, set to the past day in the query parameter `on`, if any."""
    ctx.on = parse_past_day(on, ctx.now)
    if ctx.on:
        # Show units under the names that they had on that day.
        ctx.names = Names(ctx.container.records, ctx.container.database.accounts, ctx.on)
    return ctx


AnyDay = Annotated[PageContext, Depends(apply_past_day)]
