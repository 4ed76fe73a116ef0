"""The log's signed statement of where the chains of a case file end (``docs/case-file.md``).

Inclusion proofs show that entries are in the log, but not that no later ones exist.
"""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple, Self

from suyton.domain.audit import PositionedEntry
from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.proofs import Proof
from suyton.transparency.signed_notes import Note, SigningKey, Verifier

HEADER = "suyton case file end v1"
"""The same key signs checkpoints. Those begin with the key's name, which has no spaces, and then a number."""


class ChainEnd(NamedTuple):
    length: int
    last_hash: str


def map_chain_ends(entries: Iterable[PositionedEntry]) -> dict[str, ChainEnd]:
    """Map each chain to the last of its ``entries``, which are in the log's order."""
    sealed_entries = (entry.sealed_entry for entry in entries)
    return {sealed.entry.chain: ChainEnd(sealed.sequence, sealed.hash) for sealed in sealed_entries}


def count_without_data(proofs: Iterable[Proof]) -> int:
    return sum(not proof.personal_data_json for proof in proofs)


@dataclass(frozen=True)
class ProvedCase:
    """The parts of a case file that come from the log."""

    key: Verifier
    proofs: tuple[Proof, ...]
    end_statement: Note | None


@dataclass(frozen=True)
class EndStatement:
    """States that at the time ``at``, the case consisted of these chains, and that none had a later entry."""

    case_chain: str
    at: datetime
    ends_by_chain: Mapping[str, ChainEnd]
    count_without_data: int = 0
    """How many entries had no personal data. An entry whose data is removed still has a valid proof."""

    def sign(self, key: SigningKey) -> Note:
        content = {
            "case": self.case_chain,
            "at": self.at.isoformat(timespec="seconds"),
            "chains": self.ends_by_chain,
            "without_data": self.count_without_data,
        }
        text = f"{HEADER}\n{json.dumps(content)}\n"
        return Note(text, (key.sign_note(text, self.at),))

    @classmethod
    def parse_and_verify(cls, signed_text: str, log_keys: Iterable[Verifier]) -> Self:
        """Read a statement; raise ProofFault unless it is one, and one of the keys has signed it."""
        note = Note.parse_unverified(signed_text)
        if not any(note.verify_and_get_signing_time(key) for key in log_keys):
            raise ProofFault("no key that is known has signed it")

        header, _, content_json = note.text.partition("\n")
        if header != HEADER:
            raise ProofFault("this note does not say where a case file ends")

        content = json.loads(content_json)
        ends_by_chain = {chain: ChainEnd(*end) for chain, end in content["chains"].items()}
        return cls(content["case"], datetime.fromisoformat(content["at"]), ends_by_chain, content["without_data"])
