"""``suyton rules``: check, list, explain and compare rule packs, and list who may do what, offline."""

import os
import sys
from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from datetime import date, datetime
from functools import wraps
from pathlib import Path
from typing import ParamSpec

import click

from suyton.adapters.persistence.database import Database
from suyton.adapters.rules import DataFileFault, RulePacks
from suyton.adapters.rules.key_reference_markdown import render_reference_page
from suyton.adapters.rules.pack_hash import hash_rule_pack
from suyton.adapters.rules.pack_parsing import AwardName, Pack
from suyton.adapters.rules.province_defaults import list_unreached_awards
from suyton.adapters.rules.provision_descriptions import describe_edition, list_award_routes
from suyton.adapters.rules.rule_packs import load_legal_procedures
from suyton.cli.base import CommandGroup, exit_on_errors, get_console_language, language_option, var_option
from suyton.cli.database_location import locate_database
from suyton.cli.terminal import load_wording_with_awards
from suyton.domain.case_types import PROCEDURES
from suyton.domain.rules.award_rules import Ratio
from suyton.domain.rules.leniency import list_leniencies
from suyton.domain.rules.pack_display import Difference, Stated, list_edition_differences
from suyton.domain.working_days import HANOI
from suyton.process import CannotStart
from suyton.settings import SettingsFault
from suyton.wording import Language
from suyton.wording.provisions import format_provision

SHORT_HASH_LENGTH = 12
EXAMPLE_VOTER_COUNTS = (10, 15, 17)
"""Electorate sizes for which a share is also printed as a number of votes."""

P = ParamSpec("P")
rules = CommandGroup()
overlay_option = click.option("--overlay", default="", show_default=False, help="Apply a province's overlay.")
province_option = click.option("--province", "province_id", default="", help="Apply its own rules, from the database.")


class NotInPacksError(Exception):
    """The requested item does not exist. The message lists those that do."""


class RulePrinter:
    """Formats provisions in one language, with the award names from the given packs."""

    def __init__(self, language: Language, packs: tuple[Pack, ...]) -> None:
        self._wording = load_wording_with_awards(language, packs)
        self._language = language
        self._packs = packs

    def format_provision(self, provision: Stated) -> str:
        """Format a provision; for a threshold or quorum, add example numbers of votes."""
        text = format_provision(self._wording, self._language, self._replace_excepted_ground_id_with_name(provision))
        if provision.key not in {"threshold", "quorum"}:
            return text
        share = Ratio.parse(dict(provision.facts)["value"])
        return f"{text} ({'; '.join(f'N = {voters}: {share.least_of(voters)}' for voters in EXAMPLE_VOTER_COUNTS)})"

    def _replace_excepted_ground_id_with_name(self, allowance: Stated) -> Stated:
        params = dict(allowance.facts)
        if "except_ground" not in params:
            return allowance
        path = f"{allowance.path.partition('.allowance.')[0]}.ground.{params['except_ground']}"
        provisions = (provision for pack in self._packs for provision in describe_edition(pack).provisions)
        ground = next(provision for provision in provisions if provision.path == path)
        params["except_ground"] = ground.name_vi if self._language == "vi" else ground.name_en
        return replace(allowance, facts=tuple(params.items()))

    def format_citation_with_status(self, source: str, confirmed: bool) -> str:
        """Format a citation, and whether it was checked against the legal text."""
        status = "confirmed" if confirmed else "unconfirmed"
        return f"{source}; {self._wording.format_message(self._language, f'provision.source.{status}')}"

    def format_difference(self, difference: Difference) -> Iterator[str]:
        """Yield a diff: the marked path, then the old and new provisions with their sources."""
        if difference.before is None:
            mark = "+"
        elif difference.after is None:
            mark = "-"
        else:
            mark = "~"
        yield f"{mark} {difference.path}"

        for sign, provision in (("-", difference.before), ("+", difference.after)):
            if provision:
                citation = self.format_citation_with_status(provision.source, provision.confirmed)
                yield f"    {sign} {self.format_provision(provision)} [{citation}]"


def print_yielded_lines(produce: Callable[P, Iterator[str]]) -> Callable[P, None]:
    """Wrap a command to print the lines that it yields, or only its error, with exit status 1."""

    @wraps(produce)
    def run(*args: P.args, **kwargs: P.kwargs) -> None:
        with exit_on_errors(DataFileFault, NotInPacksError, SettingsFault, CannotStart, status=1):
            lines = list(produce(*args, **kwargs))
        try:
            sys.stdout.writelines(f"{line}\n" for line in lines)
            sys.stdout.flush()
        except BrokenPipeError:  # the reader, such as ``head``, has closed the pipe
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())

    return run


@rules.command("check")
@click.argument("path", metavar="[FILE]", type=Path, required=False, help="A province's file, or a folder with packs/.")
@overlay_option
@province_option
@var_option
def check_packs(path: Path | None, overlay: str, province_id: str, home: Path) -> None:
    """Validate the rule packs and a province's rules. Exit with 1 if a rule is invalid or cannot take effect."""
    with exit_on_errors(DataFileFault, NotInPacksError, SettingsFault, CannotStart, status=1):
        if path and not path.is_dir():
            if path.suffix != ".toml" or overlay:
                raise NotInPacksError(f"{path}: name one province's file that ends in .toml, or a folder with packs/.")
            overlay = str(path)
            path = None
        packs = _load_packs(overlay, province_id, home, path)
        today = datetime.now(HANOI).date()
        error_lines = list(list_rule_errors(packs, today, _read_bloc_ids(province_id, home)))

    warnings = (f"! {warning}" for warning in _list_warnings(packs, today))
    for line in (*_describe_packs(packs), *warnings, *(f"✗ {error_line}" for error_line in error_lines)):
        click.echo(line)
    if error_lines:
        click.get_current_context().exit(1)
    for name in filter(None, (overlay, province_id)):
        click.echo(f"✓ {name}: its rules are valid, and agree with each other")


def list_rule_errors(packs: RulePacks, today: date, bloc_ids: Collection[str] | None = None) -> Iterator[str]:
    """Yield a line for each of the province's rules that is left out or cannot take effect."""
    for rule, reason in packs.list_rejected_rules(today).items():
        yield f"{rule.key.removesuffix('@')} no longer holds: {reason}"
    for conflict in packs.list_conflicts(today, bloc_ids):
        language = get_console_language()
        wording = load_wording_with_awards(language, packs.list_source_packs())
        yield f"{conflict.facts['path']}: {wording.format_message(language, f'error.{conflict.code}', **conflict.facts)}"


def _list_warnings(packs: RulePacks, today: date) -> Iterator[str]:
    """Yield the awards that a default does not reach, then the routes and deciders that are more lenient than the law."""
    current_edition_ids = {edition.id for edition in packs.list_editions() if not edition.has_ended_by(today)}
    award_ids_by_path_and_reason: dict[tuple[str, str], list[str]] = {}
    for pack in packs.list_source_packs():
        if pack.edition_id in current_edition_ids:
            for unreached_award in list_unreached_awards(pack):
                award_ids_by_path_and_reason.setdefault(
                    (unreached_award.default_path, unreached_award.reason), []
                ).append(unreached_award.award_id)

    language = get_console_language()
    wording = load_wording_with_awards(language, packs.list_source_packs())
    for (path, reason), award_ids in award_ids_by_path_and_reason.items():
        distinct_ids = ", ".join(dict.fromkeys(award_ids))
        yield f"{path}: {wording.format_message(language, f'default_not_reached.{reason}', ids=distinct_ids)}"

    current_rulebooks = (rulebook for rulebook in packs.packs() if rulebook.pack_id in current_edition_ids)
    for leniency in list_leniencies(current_rulebooks, load_legal_procedures()):
        yield wording.format_message(language, f"leniency.{leniency.kind}", **leniency.facts)


def _read_bloc_ids(province_id: str, data_dir: Path) -> Collection[str] | None:
    if not province_id:
        return None
    with Database.connect(locate_database(click.get_current_context().obj, data_dir)) as database:
        return database.case_queries.list_administered_blocs(province_id)


def _describe_packs(packs: RulePacks) -> Iterator[str]:
    for pack in packs.list_source_packs():
        unconfirmed_count = sum(not provision.citation.confirmed for provision in pack.provisions.values())
        yield (
            f"✓ {pack.edition_id}: from {pack.valid_from}, "
            f"sha256 {hash_rule_pack(pack)[:SHORT_HASH_LENGTH]}, {len(pack.awards)} awards, "
            f"{unconfirmed_count} of {len(pack.provisions)} provisions unconfirmed"
        )

    calendar = packs.calendar
    yield (
        f"✓ calendar: {calendar.years.start} to {calendar.years.stop - 1}, {len(calendar.announced_days)} days "
        f"announced; swapped days known to {calendar.last_year_with_swaps}, after that a working day is "
        "counted without swaps"
    )


@rules.command("keys")
@print_yielded_lines
def list_keys() -> Iterator[str]:
    """List every key that a rule file may have, as Markdown."""
    return render_reference_page()


@rules.command("list")
@overlay_option
@province_option
@var_option
@print_yielded_lines
def list_awards(overlay: str, province_id: str, home: Path) -> Iterator[str]:
    """List the awards of each pack, with their routes."""
    for pack in _load_packs(overlay, province_id, home).list_source_packs():
        yield f"{pack.edition_id}: {pack.title}"
        for award in pack.awards:
            decided_by = pack.provisions[f"award.{award.id}.decided_by"].value
            yield f"  {award.id}: {award.name_vi}; decided by {decided_by}"
            for kind, stations in list_award_routes(pack, award.id):
                yield f"    {kind}: {' → '.join(stations)}"


@rules.command("explain")
@click.argument("award_id", metavar="[AWARD]", default="", help="Omit it for the general rules.")
@click.option("--pack", "pack_id", help="Such as 2024-01. Default: the newest.")
@language_option
@overlay_option
@province_option
@var_option
@print_yielded_lines
def explain_award(
    award_id: str, pack_id: str | None, language: Language, overlay: str, province_id: str, home: Path
) -> Iterator[str]:
    """Show an award's provisions, with their sources."""
    packs = _load_packs(overlay, province_id, home).list_source_packs()
    pack = _get_pack(packs, pack_id) if pack_id else packs[-1]
    printer = RulePrinter(language, (pack,))
    provisions = describe_edition(pack).provisions_for_all_awards
    yield f"{pack.edition_id}: {pack.title} (from {pack.valid_from})"
    if award_id:
        award = _get_award(pack, award_id)
        name = award.name_vi if language == "vi" else award.name_en
        source = printer.format_citation_with_status(award.citation.source, award.citation.confirmed)
        provisions = describe_edition(pack).list_award_provisions(award.id)
        yield f"{name} [{source}]"

    for provision in provisions:
        indent = "  " if ".condition." in provision.path else ""
        yield f"{indent}{provision.path_without_prefix}: {printer.format_provision(provision)}"
        yield f"{indent}    [{printer.format_citation_with_status(provision.source, provision.confirmed)}]"


@rules.command("diff")
@click.argument("old_name", metavar="OLD", help="2024-01, or with an overlay 2024-01+son-ha.")
@click.argument("new_name", metavar="NEW")
@click.option("--award", "award_id", help="Compare only this award.")
@language_option
@overlay_option
@province_option
@var_option
@print_yielded_lines
def diff_packs(
    old_name: str, new_name: str, award_id: str | None, language: Language, overlay: str, province_id: str, home: Path
) -> Iterator[str]:
    """Show the differences between two packs."""
    old_pack = _find_pack(old_name, RulePacks.load(overlay=overlay))
    new_pack = _find_pack(new_name, _load_packs(overlay, province_id, home))
    if award_id and award_id not in {award.id for award in (*old_pack.awards, *new_pack.awards)}:
        _get_award(new_pack, award_id)  # raises the error that lists the awards

    printer = RulePrinter(language, (old_pack, new_pack))
    award_path = f"award.{award_id}" if award_id else ""
    differences = [
        difference
        for difference in list_edition_differences(describe_edition(old_pack), describe_edition(new_pack))
        if not award_path or difference.path == award_path or difference.path.startswith(f"{award_path}.")
    ]
    for difference in sorted(differences, key=lambda difference: difference.path):
        yield from printer.format_difference(difference)
    yield f"{len(differences)} provisions differ between {old_name} and {new_name}."


@rules.command("acts")
@click.argument("case", default="", help="A type of case, such as nomination. Default: all.")
@print_yielded_lines
def list_acts(case: str) -> Iterator[str]:
    """List who may do what, at which stage of a case."""
    procedures = [procedure for procedure in PROCEDURES if case in {"", procedure.case_type}]
    if not procedures:
        case_types = ", ".join(procedure.case_type for procedure in PROCEDURES)
        raise NotInPacksError(f"There are no acts on “{case}”. These have acts: {case_types}.")

    for procedure in procedures:
        yield procedure.case_type
        for transition in procedure.transitions:
            reason_note = " (with a reason)" if transition.needs_reason else ""
            yield f"  {transition.act}: {', '.join(transition.roles)}{reason_note}"
            next_stage = f" → {transition.to}" if transition.to else ""
            yield f"      at {', '.join(sorted(transition.at))}{next_stage} [{transition.tag}]"


def _load_packs(overlay: str, province_id: str, data_dir: Path, directory: Path | None = None) -> RulePacks:
    """Load the packs with the requested overlay file and the province's own rules."""
    packs = RulePacks.load(directory, overlay)
    if not province_id:
        return packs

    with Database.connect(locate_database(click.get_current_context().obj, data_dir)) as database:
        province_ids = [province.id for province in database.case_queries.list_provinces()]
        if province_id not in province_ids:
            raise NotInPacksError(
                f"The database has no province “{province_id}”. It has: {', '.join(province_ids) or 'none'}."
            )
        return packs.apply_province_rules(database.rulebooks.get_province_rules(province_id))


def _find_pack(name: str, packs: RulePacks) -> Pack:
    """Find a pack by ``<id>`` or ``<id>+<overlay>``."""
    pack_id, plus, overlay = name.partition("+")
    return _get_pack((RulePacks.load(overlay=overlay) if plus else packs).list_source_packs(), pack_id)


def _get_pack(packs: tuple[Pack, ...], pack_id: str) -> Pack:
    for pack in packs:
        if pack_id in {pack.id, pack.edition_id}:
            return pack
    pack_ids = ", ".join(pack.id for pack in packs)
    raise NotInPacksError(f"There is no pack “{pack_id}”. There is: {pack_ids}.")


def _get_award(pack: Pack, award_id: str) -> AwardName:
    for award in pack.awards:
        if award.id == award_id:
            return award
    award_ids = ", ".join(award.id for award in pack.awards)
    raise NotInPacksError(f"Pack {pack.edition_id} has no award “{award_id}”. It has: {award_ids}.")
