"""Pages for reading, signing and sealing decisions, singly or in batches.

One confirmation signs one paper or hundreds. A paper counts as read when the user says so, or signs
it while it is displayed; merely viewing it records nothing. Unread papers can be signed only from
the page that lists them.
"""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache, partial
from urllib.parse import quote

from pydantic import SecretStr
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.base.act_forms import build_form, read_act
from api.pages.base.context import PageContext, Proved
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, FormError, read_key_secret
from api.pages.decisions.decisions import build_decision_preview, shares_register
from api.pages.decisions.signing_options import find_signing_options
from api.services.papers.of_decisions import with_expected_prizes
from api.services.visibility import check_visible, may_read_decision, own_batch, own_certificates
from api.web.routing import page_router
from suyton.adapters.persistence.todos import Todo
from suyton.domain.authority import Assignment, Role
from suyton.domain.decision.certificates import seal_holder_id
from suyton.domain.decision.decision import Decision, DecisionStage
from suyton.domain.decision.requests import SendBack
from suyton.domain.decision.signing import UNDER_WAY, BatchAct, OpenedPaper, SigningBatch, hash_decision_content
from suyton.domain.decision.signing_mode import SigningMode
from suyton.domain.task import Task

router = page_router("/signing")

REFRESH_SECONDS = 2
LISTED_AT_ONCE = 500
"""The maximum number of papers listed. Those due later appear once these are done."""


@dataclass(frozen=True)
class DecisionToSign:
    """A decision that awaits the user's signature or seal, and whether they have read it."""

    task: Task
    decision: Decision
    reading: OpenedPaper | None
    lacks_number: bool = False
    """Whether the records clerk has to enter its number first."""

    @property
    def is_read(self) -> bool:
        return self.reading is not None and self.reading.matches_content(self.decision)

    @property
    def is_left(self) -> bool:
        return self.reading is not None and self.reading.is_left

    @property
    def is_due(self) -> bool:
        """Whether it is included when all papers are signed or issued together."""
        return not self.is_left and not self.lacks_number

    @property
    def words(self) -> str:
        """The hash of the decision's content, which the form sends back to detect changes."""
        return hash_decision_content(self.decision)

    @property
    def address(self) -> str:
        """The URL of the signing page with this paper displayed."""
        return f"/signing?act={self.task.act}&decision_id={quote(self.decision.id)}"


@router.get("")
def show_signing_desk(ctx: Proved, act: str = "", decision_id: str = "") -> Response:
    """Show the requested paper, else the first unread one, beside the list of those waiting."""
    waiting = Counter(task.act for task in ctx.tasks if task.act in set(BatchAct))
    batch_act = BatchAct(act if act in waiting else next(iter(waiting), BatchAct.SIGN))
    pending = _list_papers(ctx, batch_act)
    current = next((one for one in pending if one.decision.id == decision_id), None)
    current = current or next((one for one in pending if not one.is_read), next(iter(pending), None))
    signing = find_signing_options(ctx, current.decision) if current else None
    return ctx.page(
        "signing/desk.html",
        act=batch_act,
        waiting=waiting,
        laid=pending,
        place=next((at for at, one in enumerate(pending) if current and one.task == current.task), 0),
        assignment=_assignment(ctx, current.decision) if current else None,
        next_number=ctx.container.records.next_number(current.decision, ctx.register_year)
        if current and current.decision.stage is DecisionStage.SIGNED
        else "",
        signing=signing,
        others=[] if current else _list_other_todos(ctx),
        may_try=signing.has_certificate if signing else _may_try(ctx),
        returning=build_form(ctx, SendBack) if batch_act is BatchAct.SIGN else None,
        honoured=partial(count_honoured, ctx),
        batches=ctx.container.database.signing_batches.latest(ctx.actor.account_id),
        **(build_decision_preview(ctx, current.decision) if current else {}),
    )


@router.get("/all")
def review_all(ctx: Proved, act: BatchAct = BatchAct.SIGN) -> Response:
    """List all waiting papers, unread first, to sign or issue with one confirmation."""
    taken = [one for one in _list_papers(ctx, act) if one.is_due]
    if taken and not find_signing_options(ctx, taken[0].decision).has_key:
        return RedirectResponse(taken[0].address, 303)  # a batch needs a key in the service
    return ctx.page("signing/all.html", act=act, taken=taken)


def _may_try(ctx: PageContext) -> bool:
    """Return whether the user has a certificate to test, in a province that signs digitally."""
    mode = ctx.container.papers.office_of.own(ctx.province_id).signing.mode
    own = own_certificates(ctx.container.database.certificates, ctx.actor, ctx.now)
    return bool(own) and mode is not SigningMode.PAPER


def _list_other_todos(ctx: PageContext) -> list[Todo]:
    """List this person's tasks on decisions that are done on the decision's own page."""
    if not any(one.subject.startswith("decision:") for one in ctx.tasks):
        return []
    every = ctx.container.records.todos(ctx.actor, ctx.now)
    return [one for one in every if one.task.subject.startswith("decision:")]


def _list_papers(ctx: PageContext, act: BatchAct) -> tuple[DecisionToSign, ...]:
    """List the decisions that await this act by the user, soonest due first."""
    tasks = {task.subject.removeprefix("decision:"): task for task in ctx.tasks if task.act == act}
    ids = list(tasks)[:LISTED_AT_ONCE]
    found = ctx.container.records.decisions_by_id(ids)
    read_ = ctx.container.database.read_papers.of(ctx.actor.account_id, ids)
    priced = with_expected_prizes(ctx.container.papers, (found[one] for one in ids if one in found), ctx.now)
    is_shared = cache(partial(shares_register, ctx))

    def lacks_number(one: Decision) -> bool:
        return one.stage is DecisionStage.SIGNED and is_shared(one.province_id)

    return tuple(DecisionToSign(tasks[one.id], one, read_.get(one.id), lacks_number(one)) for one in priced)


def _assignment(ctx: PageContext, decision: Decision) -> Assignment | None:
    """Find the assignment under which the user signs for the Chairman now.

    Return None if the Chairman signs, or if there is no assignment.
    """
    if decision.signer_role is Role.CHAIRMAN:
        return None
    register = ctx.container.database.register
    return register.assignment_for(ctx.actor.account_id, decision.province_id, ctx.now)


def count_honoured(ctx: PageContext, decisions: Iterable[Decision]) -> str:
    """Count the recipients by kind of subject, as in “36 tập thể, 2 cá nhân”."""
    counted = Counter(one.subject_kind for decision in decisions for one in decision.standing)
    return ", ".join(f"{count} {ctx.term('subject_kind', kind).lower()}" for kind, count in counted.items())


def _show_again(ctx: PageContext) -> Response:
    form = ctx.sent
    if form.text("unread"):
        return review_all(ctx, form.one_of("act", BatchAct))
    return show_signing_desk(ctx, form.act, form.text("here"))


@router.post("")
@form_route(_show_again, lambda batch: f"/signing/{batch.id}")
async def begin_signing(ctx: Proved, form: Form) -> SigningBatch:
    """Start a signing batch and redirect to its progress. A wrong PIN starts nothing."""
    act, here = form.one_of("act", BatchAct), form.text("here")
    read_ids = [here] if form.text("which") == "this" else form.text("decision_id").split()
    decision_ids = [*read_ids, *form.text("unread").split()]
    if not decision_ids:
        raise FormError("nothing_ticked")
    secret = read_key_secret(form)
    if here in read_ids and form.text("words"):
        await run_in_threadpool(_note_read, ctx, form, here)
    holder = await run_in_threadpool(_holder, ctx, act, read_ids)
    person = ctx.actor.account_id
    await ctx.container.acts.signing.check_ready(person, holder, secret, ctx.now)
    return await ctx.container.batch_signer.begin(
        ctx.actor, form.key, act, decision_ids, SecretStr(secret), publish=form.text("publish") == "yes"
    )


def _note_read(ctx: PageContext, form: Form, decision_id: str) -> None:
    """Record that the user has read the displayed file, if the decision still awaits them.

    Raises FormError if the decision has changed since.
    """
    if not _waits(ctx, decision_id):
        return
    found = ctx.find_decision(decision_id)
    (decision,) = with_expected_prizes(ctx.container.papers, [found], ctx.now)
    if form.needed("words") != hash_decision_content(decision):
        raise FormError("changed_since_read", names=ctx.decision_name(decision))
    ctx.container.database.read_papers.note(ctx.actor.account_id, decision, form.needed("sha256"))


def _holder(ctx: PageContext, act: BatchAct, read_ids: list[str]) -> str:
    """Return the holder of the key to sign with: the user, or the province's seal.

    Raises FormError if a paper has changed since it was read.
    """
    pending = {one.decision.id: one for one in _list_papers(ctx, act)}
    changed = [pending[one].decision for one in read_ids if one in pending and not pending[one].is_read]
    if changed:
        raise FormError("changed_since_read", names="; ".join(map(ctx.decision_name, changed)))
    if act is BatchAct.ISSUE and pending:
        return seal_holder_id(next(iter(pending.values())).decision.province_id)
    return ctx.actor.account_id


@router.post("/papers/{decision_id}/reading")
@form_route(show_signing_desk, "/signing?act={act}")
def note_paper_read(decision_id: str, ctx: Proved, form: Form, act: str = "") -> None:
    """Mark the paper as read, and go to the next unread one."""
    _note_read(ctx, form, decision_id)


_show_to_sign = partial(show_signing_desk, act=BatchAct.SIGN)


def _waits(ctx: PageContext, decision_id: str) -> bool:
    """Return whether the user has a task on the decision."""
    return f"decision:{decision_id}" in {one.subject for one in ctx.tasks}


@router.post("/papers/{decision_id}/leaving")
@form_route(_show_to_sign, "/signing?decision_id={decision_id}")
def leave_for_later(decision_id: str, ctx: Proved, form: Form) -> None:
    """Leave the paper for later, or take it up again."""
    check_visible(_waits(ctx, decision_id), "decision", decision_id)
    left, read_papers = form.is_yes("is_left"), ctx.container.database.read_papers
    read_papers.leave(ctx.actor.account_id, decision_id, left)


@router.post("/papers/{decision_id}/acts/send_back")
@form_route(_show_to_sign, "/signing")
async def send_paper_back(decision_id: str, ctx: Proved, form: Form) -> AnyReceipt:
    """Return the displayed paper to its drafter, and go to the next one."""
    return await ctx.container.acts.do(decision_id, form.key, read_act(form, SendBack, ctx.actor))


@router.get("/{batch_id}")
def show_batch(batch_id: str, ctx: Proved) -> Response:
    """Show a batch's progress. The page refreshes itself while the batch runs."""
    batch = own_batch(ctx.container.database.signing_batches, ctx.actor, batch_id)
    standing = batch.standing(ctx.now)
    return ctx.page(
        "signing/batch.html",
        batch=batch,
        standing=standing,
        under_way=standing in UNDER_WAY,
        decisions=_readable(ctx, [one.decision_id for one in batch.items]),
        left=sum(task.act == batch.act for task in ctx.tasks),
        refresh=REFRESH_SECONDS if standing in UNDER_WAY else 0,
    )


def _readable(ctx: PageContext, ids: Iterable[str]) -> dict[str, Decision]:
    """Load those decisions that the user may read, since a batch can name any id."""
    found = ctx.container.records.decisions_by_id(ids)
    return {one.id: one for one in found.values() if may_read_decision(ctx.visibility, one)}


@router.post("/{batch_id}/stop")
@form_route(show_batch, "/signing/{batch_id}")
def stop_signing(batch_id: str, ctx: Proved, form: Form) -> None:
    """Stop the batch from starting on any further paper."""
    own_batch(ctx.container.database.signing_batches, ctx.actor, batch_id)
    ctx.container.database.signing_batches.ask_stop(batch_id)
