"""Bulk proposals from a spreadsheet, with papers shared by all its rows.

Each row is validated like a single proposal. Nothing is submitted until all
rows are valid; then each becomes a case of its own.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, fields, replace
from datetime import UTC, date, datetime
from itertools import chain
from urllib.parse import urlencode

from api.services.imports.context import ImportContext
from api.services.imports.import_steps import find_invalid_texts
from api.services.queries.explanations import judge_for_reader
from api.services.queries.finding_text import format_finding, format_refusal_facts
from api.services.queries.open_awards import AwardOpening, list_award_openings
from api.services.typed_proposals import (
    fill_candidature,
    lacks_occupation,
    lacks_state_order,
    suggest_spelling,
)
from suyton.adapters.spreadsheets import choice_lists
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.choice_lists import Column, ListEntry
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.table_finding import SkippedRow
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import AlreadyProposed, DomainError
from suyton.domain.many import ManyActs
from suyton.domain.names import canonicalize_name, has_visible_text
from suyton.domain.nomination.appraisal import decisive_findings
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.nomination.particulars import (
    OF_PEOPLE,
    Honorific,
    Particulars,
    asks_for_order,
)
from suyton.domain.nomination.requests import Propose
from suyton.domain.record.keeping import Subject
from suyton.domain.record.record import Answer
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import CommendationKind, Occupation, SubjectKind
from suyton.domain.short_forms import guess_occupation
from suyton.wording import LANGUAGES, Language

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
    openings: tuple[AwardOpening, ...]

    @property
    def address(self) -> str:
        """The URL of the upload page."""
        return f"/proposals/list?{self.query}"

    @property
    def query(self) -> str:
        return urlencode({"unit_id": self.unit_id, "year": self.year, "kind": self.kind.value})

    @property
    def awards(self) -> Mapping[str, AwardRule]:
        return {rule.id: rule for one in self.openings for rule in one.awards}

    def opening(self, award_id: str) -> AwardOpening:
        """Return the opening that includes this award."""
        return next(one for one in self.openings if award_id in {rule.id for rule in one.awards})


def list_offers(ctx: ImportContext) -> tuple[BulkProposalOffer, ...]:
    """List the bulk proposals that the user may submit today."""
    openings = list_award_openings(
        ctx.database.records, ctx.rulebooks, ctx.names, ctx.visibility, ctx.actor, ctx.now
    )
    grouped: dict[tuple[str, int, CommendationKind], list[AwardOpening]] = {}
    for opening in openings:
        grouped.setdefault((opening.unit_id, opening.year, opening.kind), []).append(opening)
    return tuple(BulkProposalOffer(*key, tuple(alike)) for key, alike in grouped.items())


def find_offer(ctx: ImportContext, unit_id: str, year: str, kind: str) -> BulkProposalOffer | None:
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
POSTS = (
    "Chức vụ",
    "Chức vụ, đơn vị công tác",
    "Chức vụ, nơi công tác",
    "Chức danh",
    "Công việc",
    "Công việc, chức vụ",
)
"""Alternative column headings that offices use in their own lists."""


def list_proposal_columns(
    ctx: ImportContext, offer: BulkProposalOffer, *languages: Language
) -> list[Column]:
    """List the columns, named like the form's fields, with choices in these languages."""
    rules = offer.awards.values()

    def choices(vocabulary: str, codes: Iterable[str]) -> dict[str, str]:
        every = list(dict.fromkeys(codes))
        say = ctx.wording.term
        return {say(language, vocabulary, one): one for language in languages for one in every}

    grounds = {
        (one.name_vi if language == "vi" else one.name_en): one.name_vi
        for language in languages
        for rule in rules
        for one in rule.grounds
        if offer.kind in one.kinds
    }
    columns = [
        Column(
            "subject_name",
            ctx.say("list.subject_name"),
            30,
            is_needed=True,
            also_headed=(*NAMES, *NAMES_OF_ALL),
        ),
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
    ctx: ImportContext,
    rules: Iterable[AwardRule],
    choices: Callable[[str, Iterable[str]], Mapping[str, str]],
) -> list[Column]:
    """List the columns of particulars (honorific, post…) that any of these awards uses."""
    offered = {
        "honorific": choices("honorific", Honorific),
        "is_posthumous": dict.fromkeys(choices("field", ["is_posthumous"]), "yes"),
        "state_order": {one: one for rule in rules for one in rule.orders},
    }
    used = {"address"}
    if any(SubjectKind.INDIVIDUAL in rule.subjects for rule in rules):
        used |= OF_PEOPLE
    if any(map(asks_for_order, rules)):
        used |= {"state_order"}
    return [
        Column(
            one.name,
            ctx.say(f"field.{one.name}"),
            24,
            offered.get(one.name, {}),
            also_headed=("Giới tính",) if one.name == "honorific" else (),
            as_in="occupation" if one.name == "post" else "",
        )
        for one in fields(Particulars)
        if one.name in used
    ]


def list_known_subjects(ctx: ImportContext, offer: BulkProposalOffer) -> list[dict[str, str]]:
    """List a template row for each of the unit's subjects that has a record."""
    subjects = ctx.database.subject_records.subjects_of(offer.unit_id)
    return [_fill_known_row(ctx, one) for one in subjects if one.id != offer.unit_id]


def _fill_known_row(ctx: ImportContext, one: Subject) -> dict[str, str]:
    """Build a template row from a subject's record."""
    initiatives = ctx.database.subject_records.record(one.id).initiatives
    return {
        "subject_name": one.name,
        "subject_kind": ctx.term("subject_kind", one.kind),
        "initiatives": "\n".join(each.name for each in initiatives if not each.used_for),
    }


# --- parsing and validation ---


@dataclass(frozen=True)
class SharedAchievement:
    """The achievement and its period, which all proposals of a list share."""

    name: str = ""
    first_day: date | None = None
    last_day: date | None = None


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
        return sum_of(self.wanted, self.summary, self.answer)[:16]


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
    ctx: ImportContext,
    offer: BulkProposalOffer,
    shared: SharedAchievement,
    papers: tuple[DocumentReference, ...],
) -> ParsedProposalList:
    """Parse and validate the spreadsheet among ``papers``, without submitting anything."""
    needed = [rule.papers(offer.kind) for rule in offer.awards.values()]
    of_all = tuple(kind for kind in needed[0] if all(kind in every for every in needed))
    sheet = next((one for one in papers if one.kind == LIST), None)
    if sheet is None:
        return ParsedProposalList(of_all)

    try:
        rows, blank, passed = _read_proposing_rows(ctx, offer, shared, sheet)
    except FileUnusable as error:
        file_error = CellError("", f"cell_fault.{error.code}", error.facts)
        return ParsedProposalList(of_all, faults=(file_error,))
    listed: dict[str, ListedProposal] = {}
    faults: list[CellError] = []
    for row in rows:
        found = row.faults or list(find_invalid_texts(row)) or _read_row(ctx, offer, shared, row)
        if isinstance(found, list):
            faults += found
        elif listed.setdefault(found.wanted.nomination_id, found) is not found:
            faults.append(row.fault("subject_name", "fault.listed_twice"))
    required = (
        offer.awards[one.wanted.award_id].papers(offer.kind, one.wanted.ground_id)
        for one in listed.values()
    )
    kinds = tuple(dict.fromkeys(chain.from_iterable(required))) or of_all
    uploaded = {one.kind for one in papers}
    lacking = tuple(kind for kind in kinds if kind not in uploaded)
    return ParsedProposalList(kinds, tuple(listed.values()), tuple(faults), lacking, blank, passed)


def _read_proposing_rows(
    ctx: ImportContext,
    offer: BulkProposalOffer,
    shared: SharedAchievement,
    sheet: DocumentReference,
) -> tuple[list[ListEntry], int, tuple[SkippedRow, ...]]:
    """Return the rows that propose someone, the number that do not, and the skipped rows.

    Raises FileUnusable.
    """
    if offer.kind is CommendationKind.SUDDEN and not shared.name:
        raise FileUnusable("deed_missing")
    with ctx.file_access.opened(ctx.actor, sheet.sha256, ctx.now) as content:
        filled = choice_lists.read_list(content, list_proposal_columns(ctx, offer, *LANGUAGES))
    proposing = [
        row for row in filled.rows if row.faults or row.values["award_id"] or row.values["summary"]
    ]
    if not proposing:
        raise FileUnusable("nobody")
    if len(proposing) > MOST:
        raise FileUnusable("too_many", most=str(MOST))
    return proposing, len(filled.rows) - len(proposing), filled.passed


def _read_row(
    ctx: ImportContext, offer: BulkProposalOffer, shared: SharedAchievement, row: ListEntry
) -> ListedProposal | list[CellError]:
    """Read a row as one proposal, or return its errors."""
    needed = ("award_id", "subject_name", "summary")
    if empty := [column for column in needed if not has_visible_text(row.values[column])]:
        return [row.fault(column, "fault.missing") for column in empty]
    try:
        candidature = _build_candidature(ctx, offer, shared, row)
        errors = list(_check_candidature(offer.awards[candidature.award_id], candidature, row))
        initiatives = _find_initiative_ids(ctx, candidature, row.values.get("initiatives", ""))
        if unknown := [name for name, id_ in initiatives.items() if not id_]:
            errors.append(row.fault("initiatives", "fault.initiative_unknown", given=unknown[0]))
        candidature = replace(candidature, initiatives=tuple(initiatives.values()))
        return errors or _judge_row(ctx, candidature, row.values["summary"])
    except DomainError as error:
        column = next((one for one in error.concerns if one in row.places), "subject_name")
        facts = format_refusal_facts(ctx.wording, ctx.language, error.facts)
        return [row.fault(column, f"error.{error.code}", **facts)]


def _build_candidature(
    ctx: ImportContext, offer: BulkProposalOffer, shared: SharedAchievement, row: ListEntry
) -> Candidature:
    rule = offer.awards[row.values["award_id"]]
    subject_kind = row.values["subject_kind"] or _default_subject_kind(rule)
    typed = {
        **row.values,
        "subject_kind": subject_kind,
        "ground_id": _find_ground_id(rule, subject_kind, row.values.get("ground_id", "")),
        "achievement": shared.name,
    }
    base = Candidature(offer.unit_id, rule.id, offer.year, kind=offer.kind)
    candidature = fill_candidature(ctx.database, base, ctx.names.unit(offer.unit_id), typed)
    round_ = offer.opening(rule.id).round
    return replace(
        candidature,
        round_id=round_.id if round_ else "",
        achieved_from=shared.first_day,
        achieved_to=shared.last_day,
    )


def _check_candidature(
    rule: AwardRule, candidature: Candidature, row: ListEntry
) -> Iterator[CellError]:
    """Yield the errors that the form of a single proposal would report."""
    if (ground := row.values.get("ground_id")) and not candidature.ground_id:
        yield row.fault("ground_id", "fault.ground_of_another", given=ground)
    if better := suggest_spelling(candidature, row.values["subject_name"]):
        yield row.fault("subject_name", "fault.in_capitals", better=better)
    if lacks_occupation(candidature):
        yield row.fault("occupation", "fault.missing")
    if lacks_state_order(candidature, rule):
        yield row.fault("state_order", "fault.missing")


def _judge_row(ctx: ImportContext, candidature: Candidature, summary: str) -> ListedProposal:
    """Evaluate a row's eligibility. Raises the DomainError that proposing it would."""
    try:
        case = ctx.acts.openings.build_nomination_case(Propose(ctx.actor, summary), candidature)
    except AlreadyProposed:
        return ListedProposal(candidature, summary)
    records = ctx.database.subject_records
    verdict = judge_for_reader(
        records, case.nomination, case.rulebook, ctx.now, ctx.visibility
    ).verdict
    why = () if verdict.answer is Answer.ELIGIBLE else decisive_findings(verdict, verdict.answer)
    findings = (format_finding(ctx.wording, ctx.language, one.code, dict(one.facts)) for one in why)
    return ListedProposal(candidature, summary, verdict.answer, tuple(findings))


def _default_subject_kind(rule: AwardRule) -> str:
    """Return the default kind of subject: an individual, if the award allows it."""
    person = SubjectKind.INDIVIDUAL
    return (person if person in rule.subjects else rule.subjects[0]).value


def _find_ground_id(rule: AwardRule, subject: str, name: str) -> str:
    """Return the id of the award's ground with this name, or "" if there is none."""
    fit = (one.id for one in rule.grounds if one.name_vi == name and subject in one.subjects)
    return next(fit, "")


def _find_initiative_ids(ctx: ImportContext, candidature: Candidature, text: str) -> dict[str, str]:
    """Map initiative names, one per line, to their ids in the subject's record, or to ""."""
    if not text:
        return {}
    records = ctx.database.subject_records
    honoured = candidature.subject_id or candidature.unit_id
    known = honoured in {one.id for one in records.subjects_of(candidature.unit_id)}
    on_record = records.record(honoured).initiatives if known else ()
    by_name = {canonicalize_name(one.name): one.id for one in on_record}
    return {name: by_name.get(canonicalize_name(name), "") for name in text.splitlines()}


async def start_proposals(
    ctx: ImportContext,
    offer: BulkProposalOffer,
    many_id: str,
    read: ParsedProposalList,
    papers: tuple[DocumentReference, ...],
) -> ManyActs:
    """Start the bulk act that submits each new proposal with the shared papers."""
    new = {one.wanted.nomination_id: one for one in read.new}
    dossier = tuple(one for one in papers if one.kind != LIST)
    many = ManyActs(
        id=many_id,
        account_id=ctx.actor.account_id,
        act=ACT,
        case_ids=tuple(new),
        back=offer.address,
        beat_at=datetime.now(UTC),
        names={
            id_: one.wanted.subject_name or ctx.names.unit(offer.unit_id)
            for id_, one in new.items()
        },
        papers=papers,
    )

    async def propose(case_id: str, key: str) -> Receipt:
        one = new[case_id]
        openings = ctx.acts.openings
        return await openings.propose(ctx.actor, key, one.wanted, one.summary, dossier)

    await ctx.many_acts.begin(many, propose)
    return many
