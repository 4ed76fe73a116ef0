"""A case file: one ZIP with every line that the book has of a case, each with its proof, and the files
and counts that the lines name. ``docs/case-file.md`` says how anybody checks one."""

import shutil
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from hashlib import sha256
from tempfile import SpooledTemporaryFile
from typing import IO, BinaryIO, cast
from zipfile import ZIP_DEFLATED, BadZipFile, ZipFile

from suyton.domain.audit import GENESIS
from suyton.transparency.notes import Verifier
from suyton.transparency.proofs import Proof, ProvedEntry
from suyton.transparency.tree import ProofFault

LINES, FILES, KEY, HISTORY = "lines/", "files/", "log.txt", "history.pdf"
IN_MEMORY, PIECE = 10_000_000, 1_000_000
LONGEST_LINE = 2_000_000
"""Bytes of one proof; an act takes less, and no ZIP can make its reader unpack for ever."""


class NoCaseFile(Exception):
    """It is no case file, or cannot be read; the message says why."""


def pack(
    proofs: Iterable[Proof],
    key: Verifier,
    files: Iterable[tuple[str, BinaryIO]],
    history: bytes,
) -> BinaryIO:
    """The ZIP, ready to be read from its beginning. Files come with their names below ``files/``;
    ``history`` says the same in a PDF for people, and proves nothing."""
    packed = SpooledTemporaryFile(max_size=IN_MEMORY)  # noqa: SIM115 (whoever asked reads it)
    with ZipFile(packed, "w", ZIP_DEFLATED) as whole:
        whole.writestr(HISTORY, history)
        whole.writestr(KEY, f"{key}\n")
        for proof in proofs:
            whole.writestr(f"{LINES}{proof.index + 1:09}.txt", str(proof))
        for name, content in files:
            with content, whole.open(FILES + name, "w", force_zip64=True) as place:
                shutil.copyfileobj(content, place)
    packed.seek(0)
    return cast(BinaryIO, packed)


@dataclass(frozen=True)
class Fault:
    """One thing that does not hold: a sentence's code, and what fills it in."""

    code: str
    facts: Mapping[str, object]


@dataclass(frozen=True)
class Examined:
    """What a case file says, line by line in the order of the book, and what is wrong with it."""

    key: str
    """The log's public key that the file brings along."""
    lines: tuple[tuple[int, ProvedEntry], ...]
    files: int
    faults: tuple[Fault, ...] = field(default=())


def examine(file: IO[bytes], keys: Collection[Verifier] = ()) -> Examined:
    """Look at everything; without ``keys`` of the log, by the one that the file brings along.

    Raises:
        NoCaseFile: it cannot be read at all.
    """
    try:
        with ZipFile(file) as whole:
            top = _find_top(whole)
            key = _text(whole, top + KEY).strip()
            trusted = tuple(keys) or (Verifier.read(key),)
            faults: list[Fault] = []
            proofs = dict(_find_proved(whole, top, trusted, faults))
            sums = {name: _sum(whole, name) for name in _below(whole, top + FILES)}
    except (BadZipFile, KeyError, OSError, ValueError, RuntimeError, ProofFault) as fault:
        raise NoCaseFile(str(fault)) from fault
    entries = {place: proof.entry for place, proof in sorted(proofs.items())}
    faults += [*_gaps(proofs), *_strangers(entries.values(), sums)]
    return Examined(key, tuple(entries.items()), len(sums), tuple(faults))


def _find_top(whole: ZipFile) -> str:
    """The folder that it all lies in, if somebody unpacked the file and packed it with that."""
    folders = (name.removesuffix(KEY) for name in whole.namelist() if name.endswith(f"/{KEY}"))
    return "" if KEY in whole.namelist() else min(folders, key=len, default="")


def _below(whole: ZipFile, folder: str) -> list[str]:
    files = (one.filename for one in whole.infolist() if not one.is_dir())
    return sorted(name for name in files if name.startswith(folder))


def _text(whole: ZipFile, name: str) -> str:
    with whole.open(name) as content:
        return content.read(LONGEST_LINE).decode(errors="replace")


def _sum(whole: ZipFile, name: str) -> str:
    digest = sha256()
    with whole.open(name) as content:
        while piece := content.read(PIECE):
            digest.update(piece)
    return digest.hexdigest()


def _find_proved(
    whole: ZipFile, top: str, keys: Collection[Verifier], faults: list[Fault]
) -> Iterator[tuple[int, Proof]]:
    """The lines that stand in the log, by their places."""
    for name in _below(whole, top + LINES):
        try:
            proof = Proof.read(_text(whole, name))
            yield proof.check(keys).place, proof
        except ProofFault as fault:
            faults.append(Fault("unproved", {"line": name, "why": fault}))


def _gaps(proofs: Mapping[int, Proof]) -> Iterator[Fault]:
    """Check that each chain is in the file from its first line on, without a gap."""
    if not proofs:
        yield Fault("empty", {})
    ends: dict[str, tuple[int, str]] = {}
    for _, proof in sorted(proofs.items()):
        entry = proof.entry
        chain = str(entry.said["chain"])
        length, end = ends.get(chain, (0, GENESIS))
        if (entry.sequence, entry.previous_hash) != (length + 1, end):
            yield Fault("gap", {"case": chain, "line": length + 1})
        ends[chain] = entry.sequence, sha256(proof.words.encode()).hexdigest()


def _strangers(entries: Iterable[ProvedEntry], sums: Mapping[str, str]) -> Iterator[Fault]:
    """Every file that a line names is here as it was, and no other."""
    there, named = set(sums.values()), set()
    for entry in entries:
        for paper in entry.said.get("attachments", ()):
            named.add(paper["sha256"])
            if paper["sha256"] not in there:
                yield Fault("missing", {"file": paper["name"] or paper["sha256"]})
        named |= set(entry.facts.values())
    for name, sum_ in sums.items():
        if sum_ not in named:
            yield Fault("stranger", {"file": name})
