"""An independent checker that compares the responses that users got with the database.

It reads the journal of ``people.py`` and queries the database in plain SQL. It imports none of the service's code, so
that a bug there cannot hide itself here.

``python tests/faults/checker.py JOURNAL DATABASE_URL FOLDER`` prints a line for each check, and exits with status 1 if
any found something.
"""

import hashlib
import json
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cached_property
from pathlib import Path
from typing import Any

import psycopg
from psycopg.rows import dict_row

PATIENCE_SECONDS = 60
"""A case that has not come to its end by then, with everything well again, will not do so."""
SHOWN = 10
"""So many findings of a kind are printed in full."""

DatabaseRow = dict[str, Any]


@dataclass(frozen=True)
class Evidence:
    """The users' journal, and the database as it is now."""

    journal: list[DatabaseRow]
    ask: Callable[[str], list[DatabaseRow]]
    """A question in SQL."""
    folder: Path
    """Where the service keeps its files."""

    @cached_property
    def audit_entries(self) -> list[DatabaseRow]:
        return self.ask("SELECT * FROM audit_entries ORDER BY chain, sequence")

    @cached_property
    def failover(self) -> tuple[int, int]:
        """The journal's lines at which the database was copied, and put back to that copy."""
        copied, put_back = (place for place, line in enumerate(self.journal) if "failover" in line)
        return copied, put_back

    @cached_property
    def receipts(self) -> list[DatabaseRow]:
        """Each answer that acknowledged an act, except those that the failover was meant to lose."""
        copied, put_back = self.failover
        return list_receipts(self.journal[:copied] + self.journal[put_back:])


def list_receipts(lines: list[DatabaseRow]) -> list[DatabaseRow]:
    return [
        line | {"chain": line["told"].get("chain") or f"ballot:{line['told']['ballot_id']}"}
        for line in lines
        if line.get("key") and line.get("status", 500) < 300
    ]


def lost(evidence: Evidence) -> Iterator[str]:
    """Find acknowledged acts that the audit log lacks at the receipt's position and hash."""
    there = {(row["chain"], row["sequence"], row["hash"]) for row in evidence.audit_entries}
    for line in evidence.receipts:
        receipt = line["told"]
        if (line["chain"], receipt["sequence"], receipt["hash"]) not in there:
            yield f"{line['by']} {line['key']}: not at {line['chain']} {receipt['sequence']}"


def misreported(evidence: Evidence) -> Iterator[str]:
    """The repair names each act on a case that the failover lost, and no other fault makes it name one."""
    copied, put_back = evidence.failover
    receipts_by_hash = {line["told"]["hash"]: line for line in list_receipts(evidence.journal[copied:put_back])}
    reported = {row["hash"]: row for row in evidence.ask("SELECT * FROM lost_acts WHERE accepted_at IS NOT NULL")}
    if not reported:
        yield "no lost act was reported"
    for hash_, line in receipts_by_hash.items():
        if hash_ not in reported and not line["chain"].startswith("ballot:"):
            yield f"{line['by']} {line['key']}: lost, but not reported"
    copied_at = datetime.fromisoformat(evidence.journal[copied]["at"])
    yield from (f"{row['chain']} {row['key']}: a false alarm" for row in reported.values() if row["at"] < copied_at)


def renumbered(evidence: Evidence) -> Iterator[str]:
    """A number that was given before the failover belongs to a decision for the same recipient afterwards."""
    rows = evidence.ask("SELECT number, state->'recipients'->0->>'nomination_id' AS first FROM decisions")
    now = {row["number"]: row["first"] for row in rows}
    for number, first in evidence.journal[evidence.failover[1]]["numbers"].items():
        if now.get(number) != first:
            yield f"{number}: given for {first}, and then for {now.get(number)}"


def doubled(evidence: Evidence) -> Iterator[str]:
    """Find acts requested once and done twice: two receipts, two positions, or equal entries."""
    places = defaultdict(set)
    for line in evidence.receipts:
        places[line["by"], line["key"]].add((line["chain"], line["told"]["sequence"]))
    for row in evidence.audit_entries:
        by, _, key = row["key"].partition(":")
        if (by, key) in places:
            places[by, key].add((row["chain"], row["sequence"]))
    for (by, key), entry_places in places.items():
        if len(entry_places) > 1:
            yield f"{by} {key}: at {sorted(entry_places)}"
    compared = ("chain", "tag", "account_id", "on_behalf_of", "reason", "facts")
    again = Counter(json.dumps([row[name] for name in compared]) for row in evidence.audit_entries)
    yield from (f"{times} times in the book: {words}" for words, times in again.items() if times > 1)


def misnumbered(evidence: Evidence) -> Iterator[str]:
    """Decisions of one series are numbered from 1, each once and without a gap."""
    series = defaultdict(list)
    for row in evidence.ask("SELECT id, number, dated_on FROM decisions WHERE number <> ''"):
        number, _, symbol = row["number"].partition("/")
        series[symbol, row["dated_on"].year].append(int(number))
    for (symbol, year), numbers in series.items():
        times = Counter(numbers)
        yield from (f"{n}/{symbol} of {year}: given {times[n]} times" for n in times if times[n] > 1)
        missing = set(range(1, max(numbers) + 1)) - set(numbers)
        yield from (f"{n}/{symbol} of {year}: nobody has it" for n in sorted(missing))


def miscounted(evidence: Evidence) -> Iterator[str]:
    """A count is what its voters sent, and each finds their paper in the published list."""
    sent: dict[str, dict[str, DatabaseRow]] = defaultdict(dict)
    for line in evidence.receipts:
        if line["path"].endswith("/papers"):
            sent[line["told"]["ballot_id"]][line["by"]] = line
    counted = evidence.ask("SELECT id, tally, published FROM ballots JOIN ballot_counts ON ballot_id = id")
    for ballot in counted:
        papers = sent[ballot["id"]].values()
        if ballot["tally"]["cast"] != len(papers):
            yield f"{ballot['id']}: {ballot['tally']['cast']} counted, {len(papers)} have a receipt"
        for line in ballot["tally"]["lines"]:
            choices = Counter(paper["asked"]["choices"].get(line["nomination_id"]) for paper in papers)
            if any(line[choice] != choices[choice] for choice in ("yes", "no", "abstain")):
                yield f"{ballot['id']}: {line} where people chose {dict(choices)}"
        for paper in papers:
            if paper["told"]["paper"] not in ballot["published"]:
                yield f"{ballot['id']}: the paper of {paper['by']} is not in the published list"


OUTSIDE_THE_SEAL = {"id", "sequence", "previous_hash", "hash", "noun", "unit_id", "bloc_id", "award_id"}


TOLD_OF_PEOPLE = ("account_name", "attachments", "facts", "reason")


def hash_of(value: object) -> str:
    """SHA-256 over canonical JSON."""
    text = json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def broken_hashes(evidence: Evidence) -> Iterator[str]:
    """Check each entry's SHA-256 over the previous hash, its position and its content.

    Also check that each chain's head is its last entry.
    """
    previous: DatabaseRow = {"chain": None}
    ends = {}
    for row in evidence.audit_entries:
        follows = row["chain"] == previous["chain"]
        place, before = (previous["sequence"] + 1, previous["hash"]) if follows else (1, "0" * 64)
        content = {name: row[name] for name in row if name not in OUTSIDE_THE_SEAL}
        if not row["state_sum"]:
            del content["state_sum"]
        salt = content.pop("salt")
        personal_hash = row["told_sum"]
        personal = {name: content.pop(name) for name in TOLD_OF_PEOPLE}
        if personal_hash != hash_of([salt, personal]):
            yield f"{row['chain']} {row['sequence']}: what it tells of people was changed"
        content["at"] = row["at"].astimezone(UTC).isoformat(timespec="microseconds")
        if (row["sequence"], row["previous_hash"]) != (place, before):
            yield f"{row['chain']} {row['sequence']}: it does not follow what stands before it"
        elif row["hash"] != hash_of([before, place, content]):
            yield f"{row['chain']} {row['sequence']}: its seal is not that of its content"
        previous = row
        ends[row["chain"]] = (row["sequence"], row["hash"])
    for head in evidence.ask("SELECT chain, length, hash FROM audit_chains WHERE length > 0"):
        if ends.get(head["chain"]) != (head["length"], head["hash"]):
            yield f"{head['chain']}: its head names another end"


def missing_papers(evidence: Evidence) -> Iterator[str]:
    """Check that every file named in the audit log is in the folder, byte for byte."""
    for sha256 in {file["sha256"] for row in evidence.audit_entries for file in row["attachments"]}:
        file = evidence.folder / "documents" / sha256[:2] / sha256
        if not file.exists():
            yield f"{sha256}: it is not there"
        elif hashlib.sha256(file.read_bytes()).hexdigest() != sha256:
            yield f"{sha256}: it is damaged"


def left_keys(evidence: Evidence) -> Iterator[str]:
    """Once a ballot is counted, nothing opens its papers any more."""
    yield from (key.name for key in (evidence.folder / "ballot-keys").iterdir())


def refused(evidence: Evidence) -> Iterator[str]:
    """Everyone asks only for what is theirs to do: the one right “no” is “later”, and it says when."""
    for line in evidence.journal:
        is_later = line.get("status") == 503 and line["later"]
        if line.get("status", 200) >= 400 and not is_later:
            yield f"{line['by']} {line['path']}: {line['status']} {line['told']}"


STILL_OPEN = " UNION ALL ".join(
    f"SELECT '{table}' AS noun, id, state->>'stage' AS stage FROM {table} WHERE NOT is_closed"
    for table in ("nominations", "rounds", "sittings", "decisions")
)


def wait_for_none(evidence: Evidence, question: str) -> list[DatabaseRow]:
    """Ask until no row is left or the patience is over, and return the last answer."""
    give_up_at = time.monotonic() + PATIENCE_SECONDS
    while (left := evidence.ask(question)) and time.monotonic() < give_up_at:
        time.sleep(1)
    return left


def stuck(evidence: Evidence) -> Iterator[str]:
    """Somebody could not do their part, or everyone has and the case does not come to its end."""
    yield from (f"{line['path']}: {line['gave_up']}" for line in evidence.journal if "gave_up" in line)
    left = wait_for_none(evidence, STILL_OPEN)
    yield from (f"{row['noun']} {row['id']}: {row['stage']}" for row in left)


DISAGREEING = """
SELECT n.id, n.stage, n.decision_number, f.standing, f.content, d.number, d.dated_on
FROM nominations n
LEFT JOIN facts f ON f.id = 'h-' || n.id
LEFT JOIN decisions d ON d.id = n.decision_id AND d.kind = 'grant' AND d.stage = 'issued'
"""


def disagreeing(evidence: Evidence) -> Iterator[str]:
    """A case is awarded exactly when its honour stands, with the number and day of its decision."""
    for row in evidence.ask(DISAGREEING):
        if (row["stage"] == "awarded") != (row["standing"] == "decided"):
            yield f"{row['id']}: it is {row['stage']}, its honour is {row['standing']}"
        elif row["stage"] == "awarded":
            numbers = {row["decision_number"], row["content"]["decision_number"]}
            day = row["content"]["decided_on"]
            if (numbers, day) != ({row["number"]}, str(row["dated_on"])):
                yield f"{row['id']}: {numbers} of {day}, by {row['number']} of {row['dated_on']}"


UNANNOUNCED = """
SELECT id, stage FROM nominations n WHERE is_closed AND NOT EXISTS (
    SELECT 1 FROM notices WHERE subject = 'nomination:' || n.id AND scope_id = n.unit_id
    AND code = 'nomination_' || n.stage AND at >= n.stage_since
    AND facts->>'number' = n.decision_number
)
"""


def unannounced(evidence: Evidence) -> Iterator[str]:
    """Each outcome has a notice to its unit, which the workflow writes after the outcome."""
    yield from (f"{row['id']}: {row['stage']}" for row in wait_for_none(evidence, UNANNOUNCED))


QUESTIONS: dict[str, Callable[[Evidence], Iterable[str]]] = {
    "stuck": stuck,
    "unannounced": unannounced,
    "disagreeing": disagreeing,
    "lost": lost,
    "misreported": misreported,
    "renumbered": renumbered,
    "doubled": doubled,
    "misnumbered": misnumbered,
    "miscounted": miscounted,
    "unsealed": broken_hashes,
    "missing papers": missing_papers,
    "left keys": left_keys,
    "refused": refused,
}
"""The first two wait for what is still under way, so that the others see the end."""


def examine(evidence: Evidence) -> dict[str, list[str]]:
    """The findings by question; all empty when nothing is amiss."""
    return {name: list(question(evidence)) for name, question in QUESTIONS.items()}


def main(journal: str, database_url: str, folder: str) -> int:
    """Print a summary of the findings, and return the exit status."""
    lines = [json.loads(line) for line in Path(journal).read_text("utf-8").splitlines()]
    with psycopg.connect(database_url, row_factory=dict_row, autocommit=True) as connection:
        evidence = Evidence(lines, lambda question: connection.execute(question.encode()).fetchall(), Path(folder))
        findings = examine(evidence)
        acts = {(line["by"], line["key"]) for line in evidence.receipts}
        print(f"{len(acts)} acts acknowledged, {len(evidence.audit_entries)} entries in the book")
    for question, messages in findings.items():
        print(f"{question:<15} {len(messages):5}")
        for message in messages[:SHOWN]:
            print(f"    {message[:500]}")
    return 1 if any(findings.values()) else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
