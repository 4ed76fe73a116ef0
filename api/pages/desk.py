"""The desk: one person at one page. It knows what they may read, and draws the page.

A page holds no rules. It asks the domain which acts are open, and its forms lead to the same acts
as the JSON API; ``sent_forms.py`` is their way.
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
from api.exemplars import find_exemplar
from api.explaining import DeadlineSources
from api.identity import identify_browser, language_of
from api.pages.called import CaseTitles, case_in
from api.pages.case import Queue, queue_of
from api.pages.forms import (
    RECEIPT_COOKIE,
    RECEIPT_SECONDS,
    AnyReceipt,
    Form,
    Refusal,
    receipt_from_cookie,
    receipt_to_cookie,
)
from api.pages.menu import LOOKING_UP, KeptPage, MenuItem, work_of
from api.pages.nomination_filter import day_over, read_filter
from api.pages.words import Words
from api.parts import Parts, parts_of
from api.passkeys import needs_proof
from api.rendering import Names, case_address, case_at
from api.sight import (
    check_sight,
    find_decision,
    find_round,
    find_sitting,
    may_read_nomination,
    province_for,
    sight_of,
    staffed_province,
)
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
from suyton.persistence.form_drafts import FormDraft
from suyton.persistence.lists import NominationFilter, Sight
from suyton.persistence.personal import KeptLink, Sidebar
from suyton.persistence.register_queries import RegisterQueries
from suyton.ports import RulesInForce
from suyton.spreadsheets.workbook import TABLE_ENDINGS
from suyton.wording import Language

NOBODY = Actor("", "")

PLACE = ("cursor", "case", "nomination_id")
"""What an address says of the place in a list, not of what is listed."""


@dataclass
class Desk(Words):
    """One person, one request: what a page may use, and how it is drawn.

    ``actor`` is nobody until the person has signed in.
    """

    request: Request
    parts: Parts
    language: Language
    now: datetime
    actor: Actor = NOBODY
    csrf: str = ""
    _near: dict[tuple[str, ...], tuple[Task, ...]] = field(default_factory=dict)
    about: str = ""
    saved_at: datetime | None = None
    """When the form that is shown was kept, if it was."""
    refusal: Refusal | None = None
    """The form that was sent and did nothing yet; the page that is drawn shows it again."""

    @cached_property
    def sight(self) -> Sight:
        """What the person may read."""
        provinces = self.names.provinces.values
        return sight_of(self.parts.records, self.actor, self.now, provinces)

    @cached_property
    def province_id(self) -> str:
        """The province by whose rules the person goes."""
        provinces = self.names.provinces.values()
        return province_for(self.parts.records, self.actor, self.now, provinces)

    @cached_property
    def rules(self) -> RulesInForce:
        """The rules of that province as they hold for new cases."""
        return self.parts.rulebooks.in_force(self.province_id)

    @cached_property
    def years(self) -> tuple[int, ...]:
        """The years that the province works on: after New Year the one that ended comes first."""
        return self.rules.years_worked_on(self.today)

    @property
    def year(self) -> int:
        """The year that a page shows where none is asked for."""
        return self.years[0]

    @property
    def register_year(self) -> int:
        """The year in whose registers a paper of today is numbered and filed."""
        return self.today.year

    @property
    def is_signed_in(self) -> bool:
        return self.actor is not NOBODY

    @cached_property
    def seen(self) -> int:
        """How many lines the book has on the case of this page; forms and the script bring it back."""
        return self.parts.database.watching.lengths([self.case]).get(self.case, 0)

    @property
    def address(self) -> str:
        """This page's address with what was asked of it, to come back to the same place."""
        url = self.request.url
        return f"{url.path}?{url.query}" if url.query else url.path

    @property
    def asked(self) -> QueryParams:
        """What this page's address asks: filters, order, ticks."""
        return self.request.query_params

    @property
    def sent(self) -> Form:
        """The form that is shown again; an empty one where there is none."""
        return self.refusal.form if self.refusal else Form(FormData())

    def given(self, name: str) -> str:
        """What the form that is shown again says under this name; without one, what the address does."""
        return self.sent.text(name) if self.refusal else self.asked.get(name, "")

    def address_with(self, path: str = "", /, **changes: object) -> str:
        """Return the address of this list with something else asked of it, from its beginning. None
        or "" asks it no more.

        All that is asked of a list stands in its address, so that one can send it, keep it, take
        it along as a file, and find it again after an act.
        """
        kept = [
            (name, value)
            for name, value in self.asked.multi_items()
            if value and name not in changes and name not in PLACE
        ]
        asked = urlencode([*kept, *((name, value) for name, value in changes.items() if value)])
        path = path or self.request.url.path
        return f"{path}?{asked}" if asked else path

    @property
    def records(self) -> RegisterQueries:
        """What pages read: as it stands, or as it stood on the day that this one looks back to."""
        return self.parts.records.as_of(self.on)

    def find_round(self, round_id: str) -> BlocRound:
        return find_round(self.records, self.sight, round_id)

    def find_sitting(self, sitting_id: str) -> Sitting:
        return find_sitting(self.records, self.sight, sitting_id)

    def find_decision(self, decision_id: str) -> Decision:
        return find_decision(self.records, self.sight, decision_id)

    def find_staffed_province(self) -> str:
        """The province at whose centre the person works; raises Unknown for all others."""
        return staffed_province(self.names.provinces.values(), self.actor, self.now)

    def list_provinces_for(
        self, procedure: Procedure[Any, Any], act: StrEnum, stage: StrEnum
    ) -> tuple[Province, ...]:
        """The provinces at whose centre this person may do an act that opens a case."""

        def may_act(one: Province) -> bool:
            where = {
                Role.STANDING_OFFICER: one.standing_body_id,
                Role.COUNCIL_SECRETARY: one.council_id,
                Role.RECORDS_CLERK: one.id,
            }
            return act in procedure.open_acts(stage, self.acting_person, where, self.now)

        return tuple(filter(may_act, self.names.provinces.values()))

    def first_known_day(self, chain: str) -> date | None:
        """Return the day from which on a round, sitting or decision can be looked back to."""
        return self.parts.records.first_known_day(chain)

    @property
    def acting_person(self) -> Actor:
        """Who may act on what is shown: nobody on a day that is past."""
        return NOBODY if self.on else self.actor

    @property
    def past_day_query(self) -> str:
        """What the address of a case ends with, so that it shows the same day as this page."""
        return f"?on={self.on}" if self.on else ""

    @cached_property
    def tasks(self) -> tuple[Task, ...]:
        """What waits for this person, soonest due first."""
        return self.parts.records.tasks(self.actor, self.now)

    def tasks_near(self, *cases: str) -> tuple[Task, ...]:
        """List of the person's tasks only those on these cases, and on others for the same acts: an
        office may have thousands, and the page of a case asks for few."""
        if cases not in self._near:
            self._near[cases] = self.parts.records.tasks_near(cases, self.actor, self.now)
        return self._near[cases]

    @property
    def menu(self) -> tuple[MenuItem, ...]:
        """The pages this person is led to; all others still answer to their address."""
        # A page that has read the tasks need not have them counted.
        if "tasks" in vars(self):
            pieces = {one.piece: one.subject.partition(":")[0] for one in self.tasks}
            waiting = Counter(pieces.values())
        else:
            found = self.parts.records.open_counts(self.actor, self.now)
            waiting = Counter({noun: one.tasks for noun, one in found.items()})
        return work_of(self.actor, waiting, self.now)

    @property
    def looking_up(self) -> tuple[MenuItem, ...]:
        return LOOKING_UP

    @cached_property
    def beside(self) -> Sidebar:
        """What this person has beside every page: kept pages, notices not seen yet."""
        return self.parts.database.personal.beside(self.actor, self.now)

    def cases(self, given: QueryParams) -> NominationFilter:
        """The nominations that an address asks for, as far as this person may read them."""
        return read_filter(given, self.sight, self.actor, self.now, self.names)

    @property
    def kept(self) -> tuple[KeptPage, ...]:
        """The pages that this person keeps, with what they show now."""
        return tuple(map(self._kept, self.beside.links))

    def _kept(self, link: KeptLink) -> KeptPage:
        """Counted only where the filter looks at open cases, of which there are few."""
        path, _, asked = link.address.partition("?")
        given = QueryParams(asked)
        if path != "/nominations" or not given.get("only"):
            return KeptPage(link, None, is_late=False)
        found = self.parts.records.stages(self.cases(given), self.now).values()
        return KeptPage(link, sum(one.cases for one in found), is_late=given["only"] == "late")

    @property
    def appointments(self) -> list[Appointment]:
        """What the person holds now; the first is the one of their home."""
        return [one for one in self.actor.appointments if one.is_live(self.now)]

    @property
    def capacity(self) -> tuple[str, str]:
        """In which role the person mostly works here, and where: the first one they hold."""
        if not (held := self.appointments):
            return "", ""
        return self.term("role", held[0].role), self.names.scope(held[0].role, held[0].scope_id)

    @property
    def roles(self) -> tuple[str, ...]:
        """Every role that the person holds now, with where."""
        return tuple(dict.fromkeys(map(self.office, self.appointments)))

    def retold(self, kept: str) -> str:
        """A sentence that a process left in the book, in this person's language."""
        return self.parts.wording.retold(self.language, kept)

    def queue(self, subject: str, act: str = "") -> Queue | None:
        """Where a case (``noun:id``) stands among this person's tasks of the same kind; None where
        they look at another day."""
        return None if self.on else queue_of(self.tasks_near(subject), subject, act)

    def next_after(self, done: str) -> Task | None:
        """What waits for this person after an act on the case ``done``, another of its kind first;
        None where the page they are on has it already."""
        if any(task.subject == self.case for task in self.tasks):
            return None
        noun = done.partition(":")[0]
        return min(self.tasks, key=lambda task: task.subject.split(":")[0] != noun, default=None)

    @cached_property
    def case(self) -> str:
        """The case ``noun:id`` whose page this is; empty on any other."""
        return case_at(self.request.url.path)

    @cached_property
    def place(self) -> str:
        """The page that its forms belong to when they are kept, however it is reached. A page that
        knows better says so, and in ``about`` what they are about."""
        return case_address(self.case) if self.case else self.request.url.path

    @property
    def drafts(self) -> tuple[FormDraft, ...]:
        """Forms that this person began and has not sent, the latest first."""
        return self.parts.database.form_drafts.of(self.actor.account_id, self.now)

    def begun(self) -> Refusal | None:
        """The form of this page that the person began last, to go on with."""
        kept = self.parts.database.form_drafts
        found = next(iter(kept.of(self.actor.account_id, self.now, self.place)), None)
        if found is None:
            return None
        self.saved_at = found.saved_at
        form = Form(FormData([("act", found.act), *found.typed]))
        return Refusal("", form, 200, papers=found.papers)

    def case_title(self, chain: str) -> str:
        """What people call a case; empty for one that this person may not read."""
        noun, _, subject = chain.partition(":")
        records = self.parts.records
        try:
            if noun == "nomination":
                nomination = records.nomination(subject)
                check_sight(may_read_nomination(self.sight, nomination), noun, subject)
                award = self.term("award_short", nomination.named_award)
                return f"{nomination.honoured_name}, {award}"
            if noun == "decision":
                decision = find_decision(records, self.sight, subject)
                award = self.term("award_short", decision.award_id)
                return f"{self.decision_name(decision)}, {award}"
            if noun == "exemplar":
                return find_exemplar(self.parts, subject, self.sight).title
            return records.round(subject).bloc_name if noun == "round" else ""
        except Unknown:
            return ""

    def way_to(self, chain: str) -> str:
        """The page of what a line of the book is about; empty where there is none for this person."""
        is_kept_apart = chain.startswith("subscription:")
        if is_kept_apart and not self.actor.scopes(Role.ADMINISTRATOR, self.now):
            return ""
        return case_address(chain)

    def told_in(self, entries: Iterable[SealedEntry]) -> Mapping[tuple[str, str], str]:
        """Each fact of these lines that names a case, with what people call that case."""
        facts = {fact for one in entries for fact in one.entry.facts.items()}
        cases = {fact: case for fact in facts if (case := case_in(*fact))}
        called = CaseTitles(self, self.sight, cases.values())
        return {fact: called.name(case) for fact, case in cases.items()}

    @cached_property
    def dues(self) -> DeadlineSources:
        return DeadlineSources(self.parts.records, self.parts.rulebooks)

    def clocks(self, nomination: Nomination) -> tuple[ExplanationLine, ...]:
        """The limits that run or stand still on a case now, with their clauses."""
        return self.dues.clocks(nomination, self.now)

    def pack_said(self, what: str, edition: Edition) -> str:
        """The title of a rule pack, or ``because``; in its own words where the wording has none."""
        said = self.term(f"pack_{what}", edition.pack)
        return str(getattr(edition, what)) if said == edition.pack else said

    def fresh_key(self) -> str:
        """A new idempotency key; each form carries one, so that sending it twice is one act."""
        return uuid4().hex

    def endings_of(self, paper: str) -> str:
        """The endings of what may be handed in as this kind of paper: a list is a table."""
        if is_scan(paper):
            return ".pdf,.jpg,.jpeg,.png"
        return TABLE_ENDINGS if is_list(paper) else self.file_endings

    def takes_several(self, paper: str) -> bool:
        """Tell whether the field for this kind of paper takes several files."""
        return is_scan(paper)

    @property
    def file_endings(self) -> str:
        """The endings of what may be handed in, as a file field's ``accept`` takes them."""
        kinds = self.parts.settings.upload_kinds
        more = (".jpeg", ".jpe", ".jfif") if "jpg" in kinds else ()
        return ",".join((*(f".{kind}" for kind in kinds), *more))

    def page(self, template: str, *, refresh: int = 0, **facts: object) -> Response:
        """The rendered page; with ``refresh`` it asks anew by itself after so many seconds.

        No browser keeps it (see SafeHeaders): going back asks for a new one, with a new key, so
        that a form filled in again is a new act and not taken for the old one.
        """
        kept, refusal = self.request.cookies.get(RECEIPT_COOKIE, ""), self.refusal
        if refusal is None and self.case and facts.get("forms"):
            refusal = self.begun()
        elif refusal is not None and refusal.review is not None and refusal.review.said:
            template = refusal.review.page
        with self.parts.database.one_moment():
            body = self.parts.environment.get_template(template).render(
                desk=self,
                say=self.say,
                term=self.term,
                spoken=self.spoken,
                said=self.said,
                cited=partial(self.parts.wording.cited, self.language),
                retold=self.retold,
                time=self.time,
                number=self.number,
                names=self.names,
                now=self.moment,
                refusal=refusal,
                receipt=receipt_from_cookie(kept),
                path=self.request.url.path,
                **facts,
            )
        response = HTMLResponse(body, 200 if refusal is None else refusal.status)
        if response.status_code == HTTPStatus.SERVICE_UNAVAILABLE:
            response.headers["Retry-After"] = str(RETRY_AFTER_SECONDS)
        if refresh:
            response.headers["Refresh"] = str(refresh)
        if kept and self.request.headers.get("sec-fetch-dest", "document") == "document":
            # Not where the script reads a part of the page anew: nobody would have seen it.
            response.delete_cookie(RECEIPT_COOKIE)
        return response

    def go_on(self, address: str, receipt: AnyReceipt | None = None) -> Response:
        """To the page at ``address``, which will show the receipt once."""
        response = RedirectResponse(address, 303)
        if receipt is not None:
            response.set_cookie(
                RECEIPT_COOKIE,
                receipt_to_cookie(receipt),
                max_age=RECEIPT_SECONDS,
                httponly=True,
                secure=self.parts.settings.cookie_secure,
                samesite="lax",
            )
        return response


def open_desk(request: Request) -> Desk:
    """A desk for anyone; whoever has a live session is known at it."""
    parts = parts_of(request)
    desk = Desk(request, parts, language_of(request), datetime.now(UTC))
    with parts.database.outside_moment():
        found = identify_browser(request, desk.now)
    if found is None or found.session is None:
        return desk
    desk.names.provinces = dict(found.provinces)
    desk.actor = replace(found.actor, is_unproved=needs_proof(found, desk.now))
    desk.csrf = found.session.csrf
    request.state.actor = desk.actor
    return desk


AnyDesk = Annotated[Desk, Depends(open_desk)]


class SignInNeeded(Exception):
    """Nobody sits at this desk; whoever came is asked to sign in, and then brought back."""

    def __init__(self, desk: Desk, then: str = "") -> None:
        """``then`` is where a form leads that cannot be gone back to."""
        self.desk = desk
        self._then = then
        super().__init__()

    @property
    def back(self) -> str:
        path = self.desk.request.url.path
        page, is_act, _ = path.partition("/acts/")
        if self.desk.request.method == "GET" or is_act:
            return page
        return self._then or case_address(self.desk.case) or "/"


class ProofNeeded(SignInNeeded):
    """Whoever sits here has a key, and shows it before what they are about to do."""


def signed_in(desk: AnyDesk) -> Desk:
    """A desk for those who have signed in; raises SignInNeeded for all others."""
    if not desk.is_signed_in:
        raise SignInNeeded(desk)
    if desk.case and desk.request.method == "GET":
        # Asked before the case is read: what is shown may be newer than it says, never older.
        _ = desk.seen
    return desk


SignedIn = Annotated[Desk, Depends(signed_in)]


def require_proof(desk: SignedIn) -> Desk:
    """A desk for what is shown, or done, only after the passkey; raises ProofNeeded."""
    if desk.actor.is_unproved:
        raise ProofNeeded(desk)
    return desk


Proved = Annotated[Desk, Depends(require_proof)]


def looking_back(desk: SignedIn, on: str = "") -> Desk:
    """The desk for a page that also answers for days that are past, where its address names one."""
    desk.on = day_over(on, desk.now)
    if desk.on:
        # Units bear the names of then.
        desk.names = Names(desk.parts.records, desk.parts.database.accounts, desk.on)
    return desk


AnyDay = Annotated[Desk, Depends(looking_back)]
