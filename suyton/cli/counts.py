"""``suyton verify count``: recount a published ballot from its file alone."""

import sys
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from typing import Any

from suyton.adapters.ballot_encryption.count_file import CountFileFault, from_bytes
from suyton.adapters.rules import RulePacks
from suyton.cli.terminal import printable
from suyton.domain.ballot.published import CountExamination, PublishedCount, examine, receipt_stands
from suyton.wording import Language, Wording
from suyton.wording.counts import format_count_finding, format_counted_line

HOLDS, FAILS, UNREADABLE = 0, 1, 2


class CountPrinter:
    """Formats the result of a recount in one language, with award names from the rule packs."""

    def __init__(self, language: Language) -> None:
        awards = [award for pack in RulePacks.load().sources() for award in pack.awards]
        vietnamese = language == "vi"
        names = {f"award.{one.id}": one.name_vi if vietnamese else one.name_en for one in awards}
        self._wording = Wording.load().with_terms({language: names})
        self._language = language

    def say(self, key: str, **facts: object) -> str:
        return self._wording.say(self._language, f"count.{key}", **facts)

    def told(self, published: PublishedCount, found: CountExamination) -> Iterator[str]:
        """Yield the report's lines: the ballot, then each check and whether it passed."""
        ballot = published.ballot
        yield self.say("of", ballot=ballot.id, title=ballot.title)
        yield self.say(
            "electorate",
            electorate=ballot.electorate,
            roll=len(ballot.roll),
            papers=len(published.papers),
            opinions=len(published.opinions),
        )
        for one in found.findings:
            yield f"{_mark(one.holds)} {format_count_finding(self._wording, self._language, one)}"
        for line in ballot.rules:
            if line.rule.quota is not None:
                yield f"  {self.say('quota', award=line.award_id, quota=line.rule.quota)}"
        for counted in found.lines:
            text = format_counted_line(self._wording, self._language, ballot, counted)
            yield f"{_mark(counted.holds)} {text}"
        if not found.lines:
            yield self.say("not_counted")

    def verdict(self, found: CountExamination) -> str:
        """Return the overall result as one sentence."""
        return (
            self.say("not_all_holds", wrong=found.wrong) if found.wrong else self.say("all_holds")
        )


def verify_count(args: Any) -> int:
    """Recount a published ballot, and return the exit status.

    0: everything agrees. 1: something differs, or the receipt is missing. 2: the file is
    unreadable.
    """
    printer = CountPrinter(args.lang)
    file: Path = args.file
    try:
        content = file.read_bytes()
        published = from_bytes(content)
    except OSError:
        return _refuse(printer.say("no_file", file=file))
    except CountFileFault as error:
        return _refuse(
            printer.say("unreadable", file=file, place=error.place, problem=error.problem)
        )
    found = examine(published)
    holds = not found.wrong
    lines = [printer.say("sum", sum=sha256(content).hexdigest()), *printer.told(published, found)]
    lines.append(printer.verdict(found))
    if args.receipt is not None:
        stands = receipt_stands(published, args.receipt)
        key = "receipt_stands" if stands else "receipt_missing"
        lines.append(f"{_mark(stands)} {printer.say(key, paper=args.receipt)}")
        holds = holds and stands
    sys.stdout.writelines(f"{printable(line)}\n" for line in lines)
    return HOLDS if holds else FAILS


def _refuse(sentence: str) -> int:
    sys.stderr.write(f"{printable(sentence)}\n")
    return UNREADABLE


def _mark(holds: bool) -> str:
    return "✓" if holds else "✗"
