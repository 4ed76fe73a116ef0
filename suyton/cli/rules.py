"""``suyton rules``: check, list, explain and compare the rule packs, without a running service.

``suyton rules acts`` prints the procedures defined in the code: who may do what, at which stage.
"""

import os
import sys
from collections.abc import Callable, Iterator
from datetime import datetime
from typing import Any

from suyton.adapters.persistence.database import Database
from suyton.adapters.rules import DataFileFault, RulePacks
from suyton.adapters.rules.fingerprint import fingerprint
from suyton.adapters.rules.pack import AwardName, Pack
from suyton.adapters.rules.showing import edition, routes
from suyton.domain.calendar import HANOI
from suyton.domain.event import PROCEDURES
from suyton.domain.rules.edition import Difference, Stated, differences
from suyton.domain.rules.terms import Ratio
from suyton.settings import DatabaseSettings, SettingsFault
from suyton.wording import Language, Wording
from suyton.wording.provisions import format_provision

SHORT_HASH = 12
EXAMPLES = (10, 15, 17)
"""Electorate sizes for which a share is also printed as a number of votes."""


class NotInThePacks(Exception):
    """The requested item does not exist. The message lists those that do."""


class RulePrinter:
    """Formats provisions in one language, with the award names from the given packs."""

    def __init__(self, language: Language, packs: tuple[Pack, ...]) -> None:
        names = {
            f"award.{one.id}": one.name_vi if language == "vi" else one.name_en
            for pack in packs
            for one in pack.awards
        }
        self._wording = Wording.load().with_terms({language: names})
        self._language = language

    def said(self, one: Stated) -> str:
        """Format a provision; for a threshold or quorum, add example numbers of votes."""
        words = format_provision(self._wording, self._language, one)
        if one.key not in {"threshold", "quorum"}:
            return words
        share = Ratio.parse(dict(one.facts)["value"])
        return f"{words} ({'; '.join(f'N = {n}: {share.least_of(n)}' for n in EXAMPLES)})"

    def source(self, source: str, confirmed: bool) -> str:
        """Format a citation, and whether it was checked against the legal text."""
        checked = "confirmed" if confirmed else "unconfirmed"
        return f"{source}; {self._wording.say(self._language, f'provision.source.{checked}')}"

    def difference(self, one: Difference) -> Iterator[str]:
        """Yield a diff: the marked path, then the old and new provisions with their sources."""
        yield f"{'+' if one.before is None else '-' if one.after is None else '~'} {one.path}"
        for sign, provision in (("-", one.before), ("+", one.after)):
            if provision:
                yield f"    {sign} {self.said(provision)} [{self.source(provision.source, provision.confirmed)}]"


def rules(asked: Any) -> int:
    """Run ``rules <action>``. Return 0, or 1 for an invalid file or an unknown item."""
    actions: dict[str, Callable[[Any], Iterator[str]]] = {
        "check": _check,
        "list": _list,
        "explain": _explain,
        "diff": _diff,
        "acts": _acts,
    }
    try:
        lines = list(actions[asked.action](asked))
    except (DataFileFault, NotInThePacks, SettingsFault) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    try:
        sys.stdout.writelines(f"{line}\n" for line in lines)
        sys.stdout.flush()
    except BrokenPipeError:  # the reader, such as ``head``, has closed the pipe
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return 0


def _check(args: Any) -> Iterator[str]:
    packs = _load_packs(args)
    for pack in packs.sources():
        unread = sum(not found.citation.confirmed for found in pack.provisions.values())
        yield (
            f"✓ {pack.edition}: from {pack.valid_from}, "
            f"sha256 {fingerprint(pack)[:SHORT_HASH]}, {len(pack.awards)} awards, "
            f"{unread} of {len(pack.provisions)} provisions unconfirmed"
        )
    days = packs.calendar
    yield (
        f"✓ calendar: {days.years.start} to {days.years.stop - 1}, {len(days.announced)} days "
        f"announced; swapped days known to {days.swaps_known_to}, after that a working day is "
        "counted without swaps"
    )
    for rule, why in packs.left_out(datetime.now(HANOI).date()).items():
        yield f"✗ {args.province}: {rule.rule} no longer holds: {why}"


def _list(args: Any) -> Iterator[str]:
    for pack in _load_packs(args).sources():
        yield f"{pack.edition}: {pack.title}"
        for award in pack.awards:
            decided_by = pack.provisions[f"award.{award.id}.decided_by"].value
            yield f"  {award.id}: {award.name_vi}; decided by {decided_by}"
            for kind, stations in routes(pack, award.id):
                yield f"    {kind}: {' → '.join(stations)}"


def _explain(args: Any) -> Iterator[str]:
    packs = _load_packs(args).sources()
    # Default to the newest pack, which is usually the one meant.
    pack = _pack(packs, args.pack) if args.pack else packs[-1]
    printer = RulePrinter(args.lang, (pack,))
    found = edition(pack).across
    yield f"{pack.edition}: {pack.title} (from {pack.valid_from})"
    if args.award:
        award = _award(pack, args.award)
        name = award.name_vi if args.lang == "vi" else award.name_en
        source = printer.source(award.citation.source, award.citation.confirmed)
        found = edition(pack).of_award(award.id)
        yield f"{name} [{source}]"
    for one in found:
        inner = "  " * (".condition." in one.path)
        yield f"{inner}{one.rest}: {printer.said(one)}"
        yield f"{inner}    [{printer.source(one.source, one.confirmed)}]"


def _diff(args: Any) -> Iterator[str]:
    old = _find_pack(args.old, RulePacks.load(overlay=args.overlay))
    new = _find_pack(args.new, _load_packs(args))
    if args.award and args.award not in {one.id for pack in (old, new) for one in pack.awards}:
        _award(new, args.award)
    printer = RulePrinter(args.lang, (old, new))
    root = f"award.{args.award}" if args.award else ""
    found = [
        one
        for one in differences(edition(old), edition(new))
        if not root or one.path == root or one.path.startswith(f"{root}.")
    ]
    for difference in sorted(found, key=lambda one: one.path):
        yield from printer.difference(difference)
    yield f"{len(found)} provisions differ between {args.old} and {args.new}."


def _acts(args: Any) -> Iterator[str]:
    """Yield each act's roles, stages, next stage and audit log tag."""
    found = [one for one in PROCEDURES if args.case in {"", one.noun}]
    if not found:
        known = ", ".join(one.noun for one in PROCEDURES)
        raise NotInThePacks(f"There are no acts on “{args.case}”. There are on: {known}.")
    for procedure in found:
        yield procedure.noun
        for row in procedure.transitions:
            yield f"  {row.act}: {', '.join(row.roles)}{' (with a reason)' * row.needs_reason}"
            leads = f" → {row.to}" if row.to else ""
            yield f"      at {', '.join(sorted(row.at))}{leads} [{row.tag}]"


def _load_packs(args: Any) -> RulePacks:
    """Load the packs with the requested overlay file and the province's own rules."""
    packs = RulePacks.load(getattr(args, "directory", None), args.overlay)
    if not args.province:
        return packs
    with Database.connect(DatabaseSettings.read(os.environ).database_url) as database:
        return packs.with_own(database.rulebooks.own(args.province))


def _find_pack(name: str, packs: RulePacks) -> Pack:
    """Find a pack by ``<id>`` or ``<id>+<overlay>``."""
    pack_id, plus, overlay = name.partition("+")
    return _pack((RulePacks.load(overlay=overlay) if plus else packs).sources(), pack_id)


def _pack(packs: tuple[Pack, ...], pack_id: str) -> Pack:
    for pack in packs:
        if pack_id in {pack.id, pack.edition}:
            return pack
    known = ", ".join(pack.id for pack in packs)
    raise NotInThePacks(f"There is no pack “{pack_id}”. There is: {known}.")


def _award(pack: Pack, award_id: str) -> AwardName:
    for award in pack.awards:
        if award.id == award_id:
            return award
    known = ", ".join(award.id for award in pack.awards)
    raise NotInThePacks(f"Pack {pack.edition} has no award “{award_id}”. It has: {known}.")
