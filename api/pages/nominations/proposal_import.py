"""Bulk proposals from a spreadsheet, with papers shared by all its rows.

Each row is parsed and validated as the form of a single proposal. Nothing is submitted until all
rows are valid; then each becomes a case of its own.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, fields, replace
from datetime import UTC, datetime
from itertools import chain
from urllib.parse import urlencode

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import RedirectResponse, Response

from api.pages.base.bulk_acts import derive_bulk_act_id
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, store_uploaded_files
from api.pages.base.forms import ConfirmationNeeded, Form, FormError, RedisplayedForm, read_posted_form
from api.pages.base.grouping import group_by
from api.pages.base.import_steps import describe_skipped_rows, group_cell_errors
from api.pages.nominations import proposals
from api.schemas.fields import MAX_LINE_LENGTH, MAX_TEXT_LENGTH, UNPRINTABLE
from api.services.queries.explanations import judge_eligibility_for_reader
from api.services.queries.finding_text import format_finding, format_refusal_facts
from api.web.files import XLSX_MEDIA_TYPE, build_file_response
from api.web.middleware.body_limit import accepts_uploads
from api.web.routing import create_page_router
from suyton.adapters.spreadsheets import choice_lists
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.choice_lists import Column, ListEntry
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.table_finding import SkippedRow
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.bulk_acts import BulkAct
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import AlreadyProposed, DomainError, Unknown
from suyton.domain.names import canonicalize_name
from suyton.domain.nomination.appraisal import list_decisive_findings
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.particulars import INDIVIDUAL_ONLY_FIELDS, Honorific, Particulars, requires_state_order
from suyton.domain.nomination.requests import Propose
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.record import Answer
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.short_forms import guess_occupation
from suyton.wording import LANGUAGES, Language

router = create_page_router("/proposals/list")

ACT = "propose"
LIST = "proposal_list"
"""The paper kind of the uploaded spreadsheet, which is not added to any dossier."""
MOST = 500
"""The maximum number of proposals in one spreadsheet."""


@dataclass(frozen=True)
class BulkProposalOffer:
    """The awards that a unit may propose in one list, for one year and kind of commendation."""

    unit_id: str
    year: int
    kind: CommendationKind
    openings: tuple[proposals.OpenAwards, ...]

    @property
    def address(self) -> str:
        """The URL of the upload page."""
        return f"{router.prefix}?{self.asked}"

    @property
    def asked(self) -> str:
        return urlencode({"unit_id": self.unit_id, "year": self.year, "kind": self.kind.value})

    @property
    def awards(self) -> Mapping[str, AwardRule]:
        return {rule.id: rule for one in self.openings for rule in one.awards}

    def opening(self, award_id: str) -> proposals.OpenAwards:
        """Return the opening that includes this award."""
        return next(one for one in self.openings if award_id in {rule.id for rule in one.awards})


def list_offers(ctx: PageContext) -> tuple[BulkProposalOffer, ...]:
    """List the bulk proposals that the user may submit today."""
    found = group_by(proposals.list_proposable_awards(ctx), lambda one: (one.unit_id, one.year, one.kind))
    return tuple(BulkProposalOffer(*key, every) for key, every in found.items())


def _find_bulk_offer(ctx: PageContext, unit_id: str, year: str, kind: str) -> BulkProposalOffer | None:
    """Return the first offer that matches the arguments; an empty one matches any."""
    fit = (
        one
        for one in list_offers(ctx)
        if unit_id in {"", one.unit_id} and kind in {"", one.kind} and year in {"", str(one.year)}
    )
    return next(fit, None)


# --- the spreadsheet template ---

NAMES = ("Họ và tên", "Họ tên", "Tên cá nhân")
NAMES_OF_ALL = (
    "Tập thể, cá nhân",
    "Tên tập thể, cá nhân",
    "Tên tập thể/cá nhân/hộ gia đình",
    "Họ và tên, tên tập thể",
    "Tên tập thể",
)
AWARDS = (
    "Hình thức khen thưởng",
    "Danh hiệu thi đua/Hình thức khen thưởng",
    "Danh hiệu, hình thức khen thưởng",
    "Danh hiệu thi đua",
    "Hình thức đề nghị",
    "Danh hiệu",
)
DEEDS = ("Tóm tắt thành tích", "Thành tích", "Thành tích đạt được", "Nội dung thành tích")
POSTS = ("Chức vụ", "Chức vụ, đơn vị công tác", "Chức vụ, nơi công tác", "Chức danh", "Công việc", "Công việc, chức vụ")
"""Alternative column headings that offices use in their own lists."""


def _columns(ctx: PageContext, offer: BulkProposalOffer, *languages: Language) -> list[Column]:
    """List the columns, named like the form's fields, with choices in these languages."""
    rules = offer.awards.values()

    def choices(vocabulary: str, codes: Iterable[str]) -> dict[str, str]:
        every = list(dict.fromkeys(codes))
        say = ctx.container.wording.get_label
        return {say(language, vocabulary, one): one for language in languages for one in every}

    grounds = {
        (one.name_vi if language == "vi" else one.name_en): one.name_vi
        for language in languages
        for rule in rules
        for one in rule.grounds
        if offer.kind in one.kinds
    }
    columns = [
        Column("subject_name", ctx.say("list.subject_name"), 30, is_needed=True, also_headed=(*NAMES, *NAMES_OF_ALL)),
        Column(
            "subject_kind",
            ctx.say("list.subject_kind"),
            choices=choices("subject_kind", (kind for rule in rules for kind in rule.subjects)),
        ),
        Column(
            "award_id",
            ctx.say("list.award_id"),
            44,
            choices("award", (rule.id for rule in rules)),
            is_needed=True,
            also_headed=AWARDS,
        ),
        Column("summary", ctx.say("list.summary"), 70, also_headed=DEEDS),
    ]
    if any(SubjectKind.INDIVIDUAL in rule.subjects for rule in rules):
        occupations = choices("occupation", (one.value for one in Occupation))
        occupation = Column(
            "occupation",
            ctx.say("page.proposal.occupation"),
            30,
            occupations,
            also_headed=POSTS,
            guess=guess_occupation,
        )
        columns.insert(2, occupation)
    if any(rule.asks_for_initiatives(offer.kind) for rule in rules):
        columns.append(Column("initiatives", ctx.say("list.initiatives"), 40))
    if grounds:
        columns.append(Column("ground_id", ctx.say("list.ground_id"), 44, grounds))
    return columns + _particulars(ctx, rules, choices)


def _particulars(
    ctx: PageContext, rules: Iterable[AwardRule], choices: Callable[[str, Iterable[str]], Mapping[str, str]]
) -> list[Column]:
    """List the columns of particulars (honorific, post…) that any of these awards uses."""
    offered = {
        "honorific": choices("honorific", Honorific),
        "is_posthumous": dict.fromkeys(choices("field", ["is_posthumous"]), "yes"),
        "state_order": {one: one for rule in rules for one in rule.orders},
    }
    used = {"address"}
    if any(SubjectKind.INDIVIDUAL in rule.subjects for rule in rules):
        used |= INDIVIDUAL_ONLY_FIELDS
    if any(map(requires_state_order, rules)):
        used |= {"state_order"}
    return [
        Column(
            one.name,
            ctx.get_field_label(ACT, one.name),
            24,
            offered.get(one.name, {}),
            also_headed=("Giới tính",) if one.name == "honorific" else (),
            as_in="occupation" if one.name == "post" else "",
        )
        for one in fields(Particulars)
        if one.name in used
    ]


@router.get(".xlsx")
def download_proposal_template(ctx: SignedIn, unit_id: str = "", year: str = "", kind: str = "") -> Response:
    """Download the spreadsheet, prefilled with the unit's subjects that have a record."""
    offer = _find_bulk_offer(ctx, unit_id, year, kind)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    columns = _columns(ctx, offer, ctx.language)
    people = ctx.container.database.subject_records.subjects_of(offer.unit_id)
    titles = (ctx.say("list.title"), ctx.say("list.choices"))
    written = choice_lists.write(
        titles,
        ctx.say("list.hint", unit=ctx.name_lookup.get_unit_name(offer.unit_id)),
        columns,
        [_fill_known_row(ctx, one) for one in people if one.id != offer.unit_id],
    )
    return build_file_response(
        written, XLSX_MEDIA_TYPE, f"danh-sach-de-nghi-{offer.year}-{offer.unit_id}-{offer.kind}.xlsx"
    )


def _fill_known_row(ctx: PageContext, one: Subject) -> dict[str, str]:
    """Build a template row from a subject's record."""
    initiatives = ctx.container.database.subject_records.record(one.id).initiatives
    return {
        "subject_name": one.name,
        "subject_kind": ctx.get_label("subject_kind", one.kind),
        "initiatives": "\n".join(each.name for each in initiatives if not each.used_for),
    }


# --- parsing and validation ---


@dataclass(frozen=True)
class ListedProposal:
    """A validated row: the candidature, its summary and its eligibility."""

    wanted: Candidature
    summary: str
    answer: Answer | None = None
    """Eligibility as of today; None if it was already proposed."""
    findings: tuple[str, ...] = ()
    """Why it is ineligible, or why eligibility is unknown."""

    @property
    def told(self) -> tuple[str, str, tuple[str, ...]]:
        """The key by which the preview groups rows: award, eligibility and findings."""
        return self.wanted.award_id, self.answer or "", self.findings

    @property
    def content_hash(self) -> str:
        """The hash by which a confirmation names the row that its preview showed."""
        return hash_user_input(self.wanted, self.summary, self.answer)[:16]


@dataclass(frozen=True)
class ParsedProposalList:
    """The result of parsing and validating a spreadsheet of proposals."""

    papers: tuple[str, ...]
    """The kinds of paper that the proposals require."""
    rows: tuple[ListedProposal, ...] = ()
    faults: tuple[CellError, ...] = ()
    lacking: tuple[str, ...] = ()
    """The required kinds of paper that have not been uploaded."""
    blank: int = 0
    """The number of rows that propose nothing, such as unused prefilled names."""
    passed: tuple[SkippedRow, ...] = ()
    """Rows that were skipped as not being part of the list."""

    @property
    def new(self) -> tuple[ListedProposal, ...]:
        """The rows that were not proposed before."""
        return tuple(one for one in self.rows if one.answer is not None)


def read_list(
    ctx: PageContext, offer: BulkProposalOffer, form: Form, papers: tuple[DocumentReference, ...]
) -> ParsedProposalList:
    """Parse and validate the spreadsheet among ``papers``, without submitting anything."""
    needed = [rule.papers(offer.kind) for rule in offer.awards.values()]
    of_all = tuple(kind for kind in needed[0] if all(kind in every for every in needed))
    sheet = next((one for one in papers if one.kind == LIST), None)
    if sheet is None:
        return ParsedProposalList(of_all)

    try:
        rows, blank, passed = _read_proposing_rows(ctx, offer, form, sheet)
    except FileUnusable as error:
        file_error = CellError("", f"cell_fault.{error.code}", error.facts)
        return ParsedProposalList(of_all, faults=(file_error,))
    listed: dict[str, ListedProposal] = {}
    faults: list[CellError] = []
    for row in rows:
        if row.faults:
            faults += row.faults
            continue
        try:
            one = _read_row(ctx, offer, form, row)
            if one.wanted.nomination_id in listed:
                raise FormError("listed_twice", "subject_name")
            listed[one.wanted.nomination_id] = one
        except (FormError, DomainError) as error:
            faults += _to_cell_errors(ctx, row, error)
    required = (offer.awards[one.wanted.award_id].papers(offer.kind, one.wanted.ground_id) for one in listed.values())
    kinds = tuple(dict.fromkeys(chain.from_iterable(required))) or of_all
    uploaded = {one.kind for one in papers}
    lacking = tuple(kind for kind in kinds if kind not in uploaded)
    return ParsedProposalList(kinds, tuple(listed.values()), tuple(faults), lacking, blank, passed)


def _read_proposing_rows(
    ctx: PageContext, offer: BulkProposalOffer, form: Form, sheet: DocumentReference
) -> tuple[list[ListEntry], int, tuple[SkippedRow, ...]]:
    """Return the rows that propose someone, the number that do not, and the skipped rows.

    Raises FileUnusable.
    """
    if offer.kind is CommendationKind.SUDDEN and not form.get_text("achievement"):
        raise FileUnusable("deed_missing")
    with ctx.container.file_access.open_file_for_user(ctx.actor, sheet.sha256, ctx.now) as content:
        filled = choice_lists.read_list(content, _columns(ctx, offer, *LANGUAGES))
    proposing = [row for row in filled.rows if row.faults or row.values["award_id"] or row.values["summary"]]
    if not proposing:
        raise FileUnusable("nobody")
    if len(proposing) > MOST:
        raise FileUnusable("too_many", most=str(MOST))
    return proposing, len(filled.rows) - len(proposing), filled.passed


def _read_row(ctx: PageContext, offer: BulkProposalOffer, form: Form, row: ListEntry) -> ListedProposal:
    """Parse a row as the form of one proposal. Raises FormError or DomainError."""
    values = dict(row.values)
    for column, text in values.items():
        check_text(column, text)
    rule = offer.awards.get(values["award_id"])
    if rule is None:
        raise FormError("missing", "award_id")
    values["subject_kind"] = values["subject_kind"] or _default_subject_kind(rule)
    values["ground_id"] = _find_ground_id(rule, values["subject_kind"], values.get("ground_id", ""))
    initiatives = values.pop("initiatives", "")
    opening = offer.opening(rule.id)
    values["year"] = str(opening.year)
    filled = Form(FormData([*(one for one in form.user_entered_values if one[0] not in values), *values.items()]))
    summary = filled.require_text("subject_name") and filled.require_text("summary")
    candidature = proposals.parse_candidature(ctx, filled, opening.round, offer.unit_id, rule.id)
    proposals.check_name_not_all_caps(candidature, filled)
    proposals.check_occupation(candidature)
    proposals.check_state_order_given(candidature, rule)
    candidature = replace(
        candidature,
        achieved_from=filled.parse_optional_date("achieved_from"),
        achieved_to=filled.parse_optional_date("achieved_to"),
        initiatives=_resolve_initiatives(ctx, candidature, initiatives),
    )
    return _judge_row(ctx, candidature, summary)


def _judge_row(ctx: PageContext, candidature: Candidature, summary: str) -> ListedProposal:
    """Evaluate a row's eligibility. Raises the DomainError that proposing it would."""
    try:
        case = ctx.container.acts.openings.build_nomination_case(Propose(ctx.actor, summary), candidature)
    except AlreadyProposed:
        return ListedProposal(candidature, summary)
    records = ctx.container.database.subject_records
    verdict = judge_eligibility_for_reader(records, case.nomination, case.rulebook, ctx.now, ctx.visibility).verdict
    why = () if verdict.answer is Answer.ELIGIBLE else list_decisive_findings(verdict, verdict.answer)
    findings = (format_finding(ctx.container.wording, ctx.language, one.code, dict(one.facts)) for one in why)
    return ListedProposal(candidature, summary, verdict.answer, tuple(findings))


def check_text(column: str, text: str) -> None:
    """Raise FormError if the text is too long or has unprintable characters."""
    most = MAX_TEXT_LENGTH if column == "summary" else MAX_LINE_LENGTH
    if len(text) > most:
        raise FormError("text_too_long", column, most=str(most))
    if UNPRINTABLE.search(text):
        raise FormError("text_unprintable", column)


def _default_subject_kind(rule: AwardRule) -> str:
    """Return the default kind of subject: an individual, if the award allows it."""
    person = SubjectKind.INDIVIDUAL
    return (person if person in rule.subjects else rule.subjects[0]).value


def _find_ground_id(rule: AwardRule, subject: str, name: str) -> str:
    """Return the id of the award's ground with this name, or raise FormError.

    Without a name the id is empty, and the rules pick the closest ground.
    """
    if not name:
        return ""
    fit = (one.id for one in rule.grounds if one.name_vi == name and subject in one.subjects)
    if found := next(fit, ""):
        return found
    raise FormError("ground_of_another", "ground_id", given=name)


def _resolve_initiatives(ctx: PageContext, candidature: Candidature, text: str) -> tuple[str, ...]:
    """Resolve initiative names, one per line, to the ids in the subject's record."""
    if not text:
        return ()
    records = ctx.container.database.subject_records
    honoured = candidature.subject_id or candidature.unit_id
    known = honoured in {one.id for one in records.subjects_of(candidature.unit_id)}
    on_record = records.record(honoured).initiatives if known else ()
    by_name = {canonicalize_name(one.name): one.id for one in on_record}
    names = [one for one in text.splitlines() if canonicalize_name(one) not in by_name]
    if names:
        raise FormError("initiative_unknown", "initiatives", given=names[0])
    return tuple(by_name[canonicalize_name(one)] for one in text.splitlines())


def _to_cell_errors(ctx: PageContext, row: ListEntry, error: FormError | DomainError) -> Iterator[CellError]:
    """Convert an error into cell errors, placed at the name if it concerns no single cell."""
    if isinstance(error, FormError):
        for one in error.all_errors:
            at = one.field if one.field in row.places else "subject_name"
            yield row.fault(at, f"fault.{one.code}", **one.facts)
        return
    at = next((one for one in error.concerns if one in row.places), "subject_name")
    facts = format_refusal_facts(ctx.container.wording, ctx.language, error.facts)
    yield row.fault(at, f"error.{error.code}", **facts)


# --- the upload page ---


@router.get("")
def show_proposal_upload(ctx: SignedIn, unit_id: str = "", year: str = "", kind: str = "", again: str = "") -> Response:
    """Show the upload page; ``again`` reuses the files of an earlier bulk proposal."""
    offer = _find_bulk_offer(ctx, unit_id, year, kind)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    ctx.form_draft_path = offer.address
    ctx.refusal = ctx.restore_form_draft()
    if again:
        papers = ctx.container.database.personal.get_bulk_act(ctx.actor.account_id, again).papers
        ctx.refusal = RedisplayedForm("", Form(FormData({"act": ACT})), 200, papers=papers)
    return _render_upload_page(ctx, offer)


def _render_upload_page(ctx: PageContext, offer: BulkProposalOffer, read: ParsedProposalList | None = None) -> Response:
    if read is None:
        read = read_list(ctx, offer, ctx.submitted_form, ctx.refusal.papers if ctx.refusal else ())
    return ctx.render_page(
        "nomination/proposal_list.html",
        offer=offer,
        others=[one for one in list_offers(ctx) if one.unit_id == offer.unit_id],
        read=read,
        faults=group_cell_errors(ctx, read.faults),
        passed=[*describe_skipped_rows(ctx, read.passed)],
    )


@router.post("")
@accepts_uploads
async def send_proposal_list(ctx: SignedIn) -> Response:
    """Preview the uploaded list, and on confirmation submit all its proposals."""
    typed = await read_posted_form(ctx.request)
    params = (typed.get_text(one) for one in ("unit_id", "year", "kind"))
    offer = await run_in_threadpool(_find_bulk_offer, ctx, *params)
    if offer is None:
        return RedirectResponse("/proposals", 303)
    ctx.form_draft_path = offer.address
    ctx.about = ctx.say("page.proposal_list.title")
    personal = ctx.container.database.personal
    read: ParsedProposalList | None = None

    async def doing(form: Form) -> BulkAct:
        nonlocal read
        papers = await store_uploaded_files(ctx, form)
        many_id = derive_bulk_act_id(ctx, form.idempotency_key)
        with suppress(Unknown):  # on a resubmission the proposals already exist
            many = await run_in_threadpool(personal.get_bulk_act, ctx.actor.account_id, many_id)
            if many.papers == papers:
                return many
        read = await run_in_threadpool(read_list, ctx, offer, form, papers)
        if form.asks_for_review or read.faults or read.lacking or not read.new:
            raise ConfirmationNeeded
        if not form.were_steps_previewed(one.content_hash for one in read.new):
            raise FormError("plan_changed")
        return await _begin_many(ctx, offer, many_id, read, papers)

    return await handle_submitted_form(
        ctx,
        doing,
        redirect_to=lambda many: f"/many/{many.id}",
        render_form=lambda: _render_upload_page(ctx, offer, read),
    )


async def _begin_many(
    ctx: PageContext,
    offer: BulkProposalOffer,
    many_id: str,
    read: ParsedProposalList,
    papers: tuple[DocumentReference, ...],
) -> BulkAct:
    """Start the bulk act that submits each new proposal with the shared papers."""
    new = {one.wanted.nomination_id: one for one in read.new}
    dossier = tuple(one for one in papers if one.kind != LIST)
    many = BulkAct(
        id=many_id,
        account_id=ctx.actor.account_id,
        act=ACT,
        case_ids=tuple(new),
        back=offer.address,
        beat_at=datetime.now(UTC),
        names={
            id_: one.wanted.subject_name or ctx.name_lookup.get_unit_name(offer.unit_id) for id_, one in new.items()
        },
        papers=papers,
    )

    async def propose(case_id: str, key: str) -> Receipt:
        one = new[case_id]
        openings = ctx.container.acts.openings
        return await openings.propose_nomination(ctx.actor, key, one.wanted, one.summary, dossier)

    await ctx.container.many_acts.start_bulk_act(many, propose)
    return many
