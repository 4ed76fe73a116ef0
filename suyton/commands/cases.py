"""``suyton verify case``: what a case file says, and whether it holds, without database or network."""

import sys
from collections.abc import Iterator
from functools import partial
from typing import Any

from suyton.commands.terminal import printable
from suyton.domain.calendar import HANOI
from suyton.domain.decision.signatures import ENTERED_BY_OFFICE
from suyton.evidence.case_file import Examined, NoCaseFile, examine
from suyton.transparency.notes import Verifier
from suyton.transparency.tree import ProofFault
from suyton.wording import Wording

HOLDS, FAILS, UNREADABLE = 0, 1, 2


def verify_case(asked: Any) -> int:
    """0: everything holds; 1: something does not; 2: no case file."""
    wording = Wording.load()
    say = partial(wording.say, asked.lang)
    try:
        keys = [Verifier.read(one) for one in asked.log]
        with asked.file.open("rb") as file:
            found = examine(file, keys)
    except (NoCaseFile, OSError, ProofFault) as fault:
        sys.stderr.write(f"{say('case_file.unreadable', file=asked.file, why=fault)}\n")
        return UNREADABLE
    lines = [*_tell_lines(found, wording, asked.lang)]
    lines += [f"✗ {say(f'case_file.fault.{one.code}', **one.facts)}" for one in found.faults]
    if not keys:
        lines.append(say("case_file.own_key", key=found.key))
    lines.append(say("case_file.fails" if found.faults else "case_file.holds"))
    sys.stdout.write("".join(f"{printable(line)}\n" for line in lines))
    return FAILS if found.faults else HOLDS


def _tell_lines(found: Examined, wording: Wording, language: Any) -> Iterator[str]:
    yield wording.say(language, "case_file.of", lines=len(found.lines), files=found.files)
    for place, entry in found.lines:
        said = entry.said
        what = wording.term(language, "tag", str(said["tag"]))
        reason = " ".join(str(said.get("reason") or "").split())
        why = f": {reason}" if reason else ""
        who = said.get("account_name") or said["account_id"]
        facts = said.get("facts")
        if said["tag"] in ENTERED_BY_OFFICE and isinstance(facts, dict):
            what += f" ({wording.term(language, 'fact', 'signer')}: {facts.get('signer', '')})"
        yield f"{place:>9}  {entry.at.astimezone(HANOI):%d/%m/%Y %H:%M}  {who}: {what}{why}"
