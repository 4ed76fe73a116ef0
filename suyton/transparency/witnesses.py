"""Requests cosignatures from a log's witnesses (C2SP, tlog-witness).

A witness signs only a tree that extends the last one it saw, so rewriting history would need the
help of all witnesses.
"""

import logging
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Self

from suyton.transparency.notes import (
    LOG,
    Checkpoint,
    Note,
    NoteSignature,
    SigningKey,
    Verifier,
    hash_lines,
    number,
)
from suyton.transparency.tree import ProofFault, Tree
from suyton.transparency.web import check_http_url, send_http_request

SECONDS = 3.0
"""The timeout per request. An act may be waiting, and a checkpoint is valid without a witness."""

log = logging.getLogger("suyton.log")


@dataclass(frozen=True)
class Witness:
    """A witness's public key and URL."""

    key: Verifier
    address: str

    @classmethod
    def read(cls, written: str) -> Self:
        """Read a witness from ``name+id+key=https://…``. Raises ProofFault."""
        end = written.find("=http")  # a base64 key may also end with "="
        found = cls(Verifier.read(written[:end]), check_http_url(written[end + 1 :]))
        if found.key.kind == LOG:
            raise ProofFault(f"the key of {found.key.name} is no witness's")
        return found

    def confirm(self, checkpoint: Checkpoint, tree: Tree, since: int) -> NoteSignature | None:
        """Request the witness's cosignature, or log the failure and return None.

        ``since`` is the tree size that the witness is believed to have seen last.
        """
        log_fields = {"witness": self.key.name, "entries": tree.size}
        try:
            status, body = self._ask(checkpoint, tree, since)
            if status == 409:
                status, body = self._ask(checkpoint, tree, number(body.strip()))
            if status != 200:
                raise ProofFault(f"it answers with {status}: {body[:200].strip()}")
            answer = Note.read(f"{checkpoint.note.text}\n{body}")
            if answer.signed_at(self.key) is None:
                raise ProofFault("it signs with another key")
            return next(one for one in answer.signatures if one.is_by(self.key))
        except ProofFault as error:
            log.error("witness.refuses", extra=log_fields | {"fault": str(error)})
        except (OSError, ValueError) as error:
            log.warning("witness.unavailable", extra=log_fields | {"fault": str(error)})
        return None

    def _ask(self, checkpoint: Checkpoint, tree: Tree, since: int) -> tuple[int, str]:
        if since > tree.size:
            raise ProofFault(f"it has seen {since} entries: this log was put back")
        path = hash_lines(tree.consistency(since))
        request_body = f"old {since}\n{path}\n{checkpoint}"
        status, body = send_http_request(
            "POST", f"{self.address}/add-checkpoint", request_body, SECONDS
        )
        return status, body.decode()


@dataclass(frozen=True)
class LogKeys:
    """A log's signing key and its witnesses."""

    own: SigningKey
    witnesses: tuple[Witness, ...] = ()


def ask_witnesses(
    checkpoint: Checkpoint, tree: Tree, witnesses: Sequence[Witness], last: Checkpoint | None
) -> Checkpoint:
    """Request cosignatures in parallel, and return the checkpoint with those received.

    ``last`` is the previous checkpoint.
    """
    if not witnesses:
        return checkpoint

    def cosign(witness: Witness) -> NoteSignature | None:
        has_seen = last is not None and any(one.is_by(witness.key) for one in last.note.signatures)
        return witness.confirm(checkpoint, tree, last.size if last and has_seen else 0)

    with ThreadPoolExecutor(len(witnesses), "witness") as pool:
        signatures = filter(None, pool.map(cosign, witnesses))
        return checkpoint.signed_by((*checkpoint.note.signatures, *signatures))
