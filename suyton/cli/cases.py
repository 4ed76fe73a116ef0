"""``suyton verify case``: print and verify an exported case file, without database or network."""

import sys
from collections.abc import Iterator
from functools import partial
from typing import Any

from suyton.adapters.evidence.case_file import CaseFileReport, NoCaseFile, examine
from suyton.cli.terminal import printable
from suyton.domain.calendar import HANOI
from suyton.domain.decision.signatures import ENTERED_BY_OFFICE
from suyton.transparency.notes import Verifier
from suyton.transparency.tree import ProofFault
from suyton.wording import Wording

HOLDS, FAILS, UNREADABLE = 0, 1, 2


def verify_case(args: Any) -> int:
    """Verify a case file. Return 0 if it is valid, 1 if not, 2 if it is unreadable."""
    wording = Wording.load()
    say = partial(wording.say, args.lang)
    try:
        keys = [Verifier.read(one) for one in args.log]
        with args.file.open("rb") as file:
            found = examine(file, keys)
    except (NoCaseFile, OSError, ProofFault) as error:
        sys.stderr.write(f"{say('case_file.unreadable', file=args.file, why=error)}\n")
        return UNREADABLE
    lines = [*_format_audit_entries(found, wording, args.lang)]
    lines += [f"✗ {say(f'case_file.fault.{one.code}', **one.facts)}" for one in found.faults]
    if not keys:
        lines.append(say("case_file.own_key", key=found.key))
    lines.append(say("case_file.fails" if found.faults else "case_file.holds"))
    sys.stdout.write("".join(f"{printable(line)}\n" for line in lines))
    return FAILS if found.faults else HOLDS


def _format_audit_entries(found: CaseFileReport, wording: Wording, language: Any) -> Iterator[str]:
    yield wording.say(language, "case_file.of", lines=len(found.lines), files=found.files)
    for position, entry in found.lines:
        fields = entry.said
        what = wording.term(language, "tag", str(fields["tag"]))
        reason = " ".join(str(fields.get("reason") or "").split())
        why = f": {reason}" if reason else ""
        who = fields.get("account_name") or fields["account_id"]
        facts = fields.get("facts")
        if fields["tag"] in ENTERED_BY_OFFICE and isinstance(facts, dict):
            what += f" ({wording.term(language, 'fact', 'signer')}: {facts.get('signer', '')})"
        yield f"{position:>9}  {entry.at.astimezone(HANOI):%d/%m/%Y %H:%M}  {who}: {what}{why}"
