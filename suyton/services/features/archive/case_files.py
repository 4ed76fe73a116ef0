"""Case files for inspectors and archives: ZIPs of audit entries, proofs, papers and counts."""

from collections.abc import Collection, Iterable, Iterator
from io import BytesIO
from typing import BinaryIO

from suyton.adapters.ballot_encryption import published_count_file
from suyton.adapters.features.archive.case_file import build_case_file_zip
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import EVERYTHING
from suyton.domain.audit import Entry, SealedEntry
from suyton.domain.ballot.ballot import BallotStage
from suyton.domain.ballot.paper_count import list_confirmed_counts
from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.documents import MEDIA_TYPES, DocumentKind, DocumentReference, make_safe_file_name
from suyton.domain.nomination.officer_assignment import build_casework_chain
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import Station
from suyton.domain.sitting.state import Sitting
from suyton.domain.waits.recorded_tasks import build_task_chain
from suyton.domain.working_days import to_local_date
from suyton.papers.case_history import build_case_history_paper
from suyton.papers.year_labels import format_year_span
from suyton.services.errors import CaseFileRestricted, LogUnsigned
from suyton.services.papers.dependencies import FILE_NAMES, PaperSources, Reader
from suyton.services.papers.rounds_and_sittings import (
    RoundPaper,
    SittingPaper,
    list_round_paper_kinds,
    list_sitting_paper_kinds,
    render_round_pdf,
    render_sitting_pdf,
)
from suyton.services.queries.case_summaries import load_case_summaries, load_summaries_for_today, summarise_decision
from suyton.services.queries.display_names import DisplayNames
from suyton.services.texts.actor_text import ActorFormatter
from suyton.services.texts.case_summary_text import list_grant_lines, list_summary_lines
from suyton.services.texts.finding_text import format_entry_actor
from suyton.services.visibility import get_visible_decision, get_visible_nomination

NamedFiles = Iterable[tuple[str, BinaryIO]]
NAMES_ON_COVER = 8


def build_nomination_case_file(
    database: Database, sources: PaperSources, reader: Reader, nomination_id: str
) -> BinaryIO:
    case = get_visible_nomination(database.case_queries, reader.visibility, nomination_id)
    _check_may_download(reader, case)
    return build_case_file(database, sources, reader, case, _list_minutes(sources, case))


def build_decision_case_file(database: Database, sources: PaperSources, reader: Reader, decision_id: str) -> BinaryIO:
    """Build a decision's case file, which excludes its nominations' case files."""
    case = get_visible_decision(database.case_queries, reader.visibility, decision_id)
    _check_may_download(reader, case)
    return build_case_file(database, sources, reader, case)


def _check_may_download(reader: Reader, case: Nomination | Decision) -> None:
    if not reader.visibility.can_read_whole_province(case.province_id):
        raise CaseFileRestricted()


def build_case_file(
    database: Database, sources: PaperSources, reader: Reader, case: Nomination | Decision, minutes: NamedFiles = ()
) -> BinaryIO:
    """Build the ZIP, with the case's ballots, officers and later decisions; raise ApiFault without a signed log."""
    if isinstance(case, Decision):
        change_chains = [change.chain for change in sources.case_queries.list_issued_changes([case.id])]
        return _pack_case_zip(database, sources, reader, case, extra_chains=change_chains)

    ballot_ids = _list_counted_ballot_ids(sources, case)

    granting_decision_ids = [case.decision_id] if case.decision_id else []
    decision_chains = [f"decision:{decision_id}" for decision_id in granting_decision_ids]
    for changing_decision in sources.case_queries.list_issued_changes(granting_decision_ids):
        if any(recipient.nomination_id == case.id for recipient in changing_decision.current_recipients):
            decision_chains.append(changing_decision.chain)

    extra_chains = [*decision_chains, build_casework_chain(case.id)]
    return _pack_case_zip(database, sources, reader, case, ballot_ids, extra_chains, minutes)


def _list_counted_ballot_ids(sources: PaperSources, nomination: Nomination) -> list[str]:
    """List the counted ballots that had the nomination on their slate.

    The `source` of an audit entry is the chain of the round or sitting that caused it.
    """
    audit_entries = sources.case_queries.list_chain_entries(nomination.chain)
    owner_chains = {audit_entry.entry.facts.get("source", "") for audit_entry in audit_entries}

    ballot_ids = []
    for owner_chain in sorted(owner_chains - {""}):
        for ballot_view in sources.case_queries.list_ballot_views(owner_chain):
            if ballot_view.stage is not BallotStage.COUNTED:
                continue
            if any(candidate.nomination_id == nomination.id for candidate in ballot_view.ballot.slate):
                ballot_ids.append(ballot_view.ballot.id)
    return ballot_ids


def _pack_case_zip(
    database: Database,
    sources: PaperSources,
    reader: Reader,
    case: Nomination | Decision,
    ballot_ids: Collection[str] = (),
    extra_chains: Collection[str] = (),
    minutes: NamedFiles = (),
) -> BinaryIO:
    log = database.transparency_log
    chain = case.chain
    ballot_chains = [f"ballot:{ballot_id}" for ballot_id in ballot_ids]
    task_chains = [build_task_chain(case_chain) for case_chain in (chain, *extra_chains)]
    proved_case = log.prove_case(chain, [*ballot_chains, *extra_chains, *task_chains], reader.at)
    if proved_case is None:
        raise LogUnsigned()

    printed_chains = [chain, *extra_chains, *task_chains]
    log_entries = log.list_entries_with_positions(printed_chains, visibility=reader.visibility.unredacted)
    names = DisplayNames(sources.case_queries, database.accounts, to_local_date(reader.at))
    actors = ActorFormatter(sources.wording, "vi", names)
    history_content = build_case_history_paper(
        case.name_on_paper if isinstance(case, Nomination) else case.title,
        _list_cover_lines(database, sources, reader, case),
        [
            (log_entry.position, _format_entry_author(actors, log_entry.sealed_entry), log_entry.sealed_entry.entry)
            for log_entry in log_entries
        ],
        sources.issuing_offices(case.province_id),
        sources.get_vietnamese_label,
    )
    last_entry_at = log_entries[-1].sealed_entry.entry.at
    history_paper = sources.renderer.render(DocumentKind.CASE_HISTORY, history_content, last_entry_at)
    named_papers = list_named_papers(sources, (log_entry.sealed_entry.entry for log_entry in log_entries))

    def list_attached_files() -> Iterator[tuple[str, BinaryIO]]:
        for file_name, _, paper in named_papers:
            if sources.store.has(paper.sha256):
                yield file_name, sources.store.open(paper.sha256)
        for ballot_id in ballot_ids:
            count_json = published_count_file.serialize_published_count(database.ballot_box.published(ballot_id))
            yield f"{ballot_id}.count.json", BytesIO(count_json.encode())
        was_judged_by_rules = any("rules_sha256" in log_entry.sealed_entry.entry.facts for log_entry in log_entries)
        if was_judged_by_rules and isinstance(case, Nomination):
            edition, _ = sources.rulebooks.read(case.province_id, case.pack_id)
            if edition.text:
                yield f"{edition.id}.rules.json", BytesIO(edition.text.encode())

    return build_case_file_zip(proved_case, list_attached_files(), history_paper.pdf, minutes)


def _list_cover_lines(
    database: Database, sources: PaperSources, reader: Reader, case: Nomination | Decision
) -> Iterator[tuple[str, str]]:
    wording = sources.wording
    get_label = sources.get_vietnamese_label
    if isinstance(case, Decision):
        yield wording.format_message("vi", "summary.award"), get_label("award", case.award_id)
        yield wording.format_message("vi", "summary.stage"), get_label("stage.decision", case.shown_stage)
        names = "; ".join(recipient.honoured_name for recipient in case.current_recipients[:NAMES_ON_COVER])
        other_count = case.recipient_count - NAMES_ON_COVER
        recipients_line = (
            wording.format_message("vi", "summary.and_others", names=names, count=other_count)
            if other_count > 0
            else names
        )
        yield wording.format_message("vi", "summary.recipients"), recipients_line
        yield from list_grant_lines(wording, "vi", summarise_decision(sources.case_queries, case))
        if case.kind is DecisionKind.CANCEL and case.total_vnd:
            yield (
                wording.format_message("vi", "summary.prize"),
                wording.format_message("vi", "summary.to_recover", vnd=case.total_vnd),
            )
        return

    summary = load_summaries_for_today(database, sources.rulebooks, reader, [case])[case.id]
    award_text = f"{get_label('award', summary.award_id)}, {format_year_span(case)}"
    yield wording.format_message("vi", "summary.award"), award_text
    yield wording.format_message("vi", "summary.stage"), get_label("stage.office", case.stage)
    yield from list_summary_lines(wording, "vi", summary)


def _list_minutes(sources: PaperSources, case: Nomination) -> Iterator[tuple[str, BinaryIO]]:
    """Yield the minutes of each body that voted on the case: rendered, or the scan of a vote on paper."""
    for vote in load_case_summaries(sources.case_queries, sources.rulebooks, EVERYTHING, [case])[case.id].votes:
        round_or_sitting: BlocRound | Sitting
        if vote.body is Station.BLOC:
            round_or_sitting = sources.case_queries.get_round(case.round_id)
            kind = DocumentKind.BLOC_MINUTES
            if RoundPaper.BLOC_MINUTES in list_round_paper_kinds(round_or_sitting):
                pdf = render_round_pdf(sources, round_or_sitting.id, RoundPaper.BLOC_MINUTES, EVERYTHING)
                yield f"{FILE_NAMES[kind]}.pdf", BytesIO(pdf.content)
        else:
            round_or_sitting = sources.case_queries.get_sitting(case.sitting_id)
            kind = DocumentKind.COUNCIL_MINUTES
            if SittingPaper.COUNCIL_MINUTES in list_sitting_paper_kinds(round_or_sitting):
                pdf = render_sitting_pdf(sources, round_or_sitting.id, SittingPaper.COUNCIL_MINUTES, EVERYTHING)
                yield f"{FILE_NAMES[kind]}.pdf", BytesIO(pdf.content)

        scans = {
            paper_count.minutes.sha256: paper_count.minutes
            for paper_count in list_confirmed_counts(round_or_sitting.paper_counts)
        }
        for scan in scans.values():
            if sources.store.has(scan.sha256):
                yield _build_file_name(FILE_NAMES[kind], scan), sources.store.open(scan.sha256)


def _format_entry_author(actors: ActorFormatter, audit_entry: SealedEntry) -> str:
    delegation = actors.describe_delegation(audit_entry)
    own_name = ", ".join((audit_entry.entry.account_name, *delegation))
    author = format_entry_actor(actors.wording, "vi", audit_entry, *delegation) or own_name
    if audit_entry.is_altered:
        return f"{author} ({actors.wording.format_message('vi', 'page.history.broken')})"
    return author


_EXTENSION_BY_MEDIA_TYPE = {media_type: ending for ending, media_type in MEDIA_TYPES.items()}


def list_named_papers(sources: PaperSources, entries: Iterable[Entry]) -> list[tuple[str, Entry, DocumentReference]]:
    """List each attached document once, with its file name and the first audit entry that refers to it."""
    get_label = sources.get_vietnamese_label
    papers_by_hash: dict[str, tuple[str, Entry, DocumentReference]] = {}
    for entry in entries:
        for paper in entry.attachments:
            if paper.sha256 not in papers_by_hash:
                kind_label = get_label("paper", paper.kind).partition(" (")[0]
                papers_by_hash[paper.sha256] = _build_file_name(kind_label, paper), entry, paper
    return list(papers_by_hash.values())


def _build_file_name(title: str, paper: DocumentReference) -> str:
    """Return a portable, unique file name with a known extension; the title may be untrusted."""
    extension = _EXTENSION_BY_MEDIA_TYPE.get(paper.media_type, "txt")
    stem = make_safe_file_name(title, extension).removesuffix(f".{extension}")
    return f"{stem}-{paper.sha256[:12]}.{extension}"
