"""A witness, run by another province or the ministry, that cosigns a log's checkpoints.

It is independent of the log's service, and stores all its state in one file.
"""

import json
import threading
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from hashlib import sha256
from pathlib import Path
from typing import Any, Self

from suyton import secret_file
from suyton.transparency.notes import LOG, WITNESS, Checkpoint, SigningKey, Verifier, hash_lines, number, read_hashes
from suyton.transparency.tiles import fetch_url, tiles_at
from suyton.transparency.tree import EMPTY_ROOT, Hashes, ProofFault, Tree, check_consistency


@dataclass(frozen=True)
class WitnessResponse:
    """A witness's HTTP response (C2SP, tlog-witness)."""

    status: int
    body: str = ""
    kind: str = "text/plain; charset=utf-8"


class WitnessState:
    """A witness's state: its key, the logs that it follows, and their last checkpoints."""

    def __init__(self, file: Path, key: SigningKey) -> None:
        self._file = file
        self._key = key
        self._logs: set[Verifier] = set()
        self._seen: dict[str, Checkpoint] = {}
        """Keyed by the log's name, which outlives its keys."""
        self._lock = threading.Lock()

    @classmethod
    def open(cls, file: Path, name: str = "", follow: Iterable[str] = ()) -> Self:
        """Load the state from ``file``, or create it for a new witness called ``name``.

        ``follow`` adds public keys of logs to follow. Raises ProofFault, OSError.
        """
        stored: dict[str, Any] = {"logs": [], "seen": []}
        if file.exists():
            stored = json.loads(file.read_text("utf-8"))
            witness = cls(file, SigningKey.read(stored["key"]))
        else:
            witness = cls(file, SigningKey.new(name, WITNESS))
        witness._logs = {Verifier.read(one) for one in (*stored["logs"], *follow)}
        if wrong := next((one for one in witness._logs if one.kind != LOG), None):
            raise ProofFault(f"the key of {wrong.name} is no log's")
        seen = map(Checkpoint.read, stored["seen"])
        witness._seen = {checkpoint.origin: checkpoint for checkpoint in seen}
        witness._keep()
        return witness

    def _keep(self) -> None:
        stored = {
            "key": self._key.written(),
            "logs": sorted(map(str, self._logs)),
            "seen": list(map(str, self._seen.values())),
        }
        secret_file.replace(self._file, json.dumps(stored, ensure_ascii=False, indent=1))

    @property
    def key(self) -> Verifier:
        """The public key with which others verify the witness's signatures."""
        return self._key.verifier

    def last(self, origin: str) -> Checkpoint | None:
        """Return the checkpoint of a log that the witness saw last, signed by both."""
        return self._seen.get(origin)

    def shown(self, origin_hash: str) -> WitnessResponse:
        """Respond with the last checkpoint of the log whose name has this SHA-256."""
        for origin, checkpoint in self._seen.items():
            if sha256(origin.encode()).hexdigest() == origin_hash:
                return WitnessResponse(200, str(checkpoint))
        return WitnessResponse(404, "nothing was seen of such a log\n")

    def add_checkpoint(self, asked: str) -> WitnessResponse:
        """Handle ``add-checkpoint``: cosign a checkpoint that extends the last one seen."""
        head, _, note = asked.partition("\n\n")
        old, *path = head.split("\n")
        try:
            since, hashes = number(old.removeprefix("old ")), read_hashes(path)
            checkpoint = Checkpoint.read(note)
        except ProofFault as error:
            return WitnessResponse(400, f"{error}\n")
        with self._lock:
            return self._answer(checkpoint, since, hashes)

    def _answer(self, checkpoint: Checkpoint, since: int, path: Hashes) -> WitnessResponse:
        logs = [log for log in self._logs if log.name == checkpoint.origin]
        if not logs:
            return WitnessResponse(404, f"this witness does not follow {checkpoint.origin}\n")
        try:
            signed = [checkpoint.note.signed_at(log) for log in logs]  # also rejects a forged one
            if not any(signed):
                return WitnessResponse(403, "this log has not signed it\n")
        except ProofFault as error:
            return WitnessResponse(403, f"{error}\n")
        if since > checkpoint.size:
            return WitnessResponse(400, "the old size is above the new one\n")
        last = self.last(checkpoint.origin)
        size, root = (last.size, last.root) if last else (0, EMPTY_ROOT)
        if since != size:
            return WitnessResponse(409, f"{size}\n", "text/x.tlog.size")
        try:
            check_consistency(size, root, checkpoint.size, checkpoint.root, path)
        except ProofFault as error:
            return WitnessResponse(422, f"{error}\n")
        cosignature = self._key.sign(checkpoint.note.text, datetime.now(UTC))
        by_log = (one for one in checkpoint.note.signatures if any(map(one.is_by, logs)))
        self._seen[checkpoint.origin] = checkpoint.signed_by((*by_log, cosignature))
        self._keep()
        return WitnessResponse(200, str(cosignature))

    def look(self, address: str) -> Checkpoint:
        """Fetch, verify, cosign and store the current checkpoint of the log at this URL.

        Raises:
            ProofFault: it does not extend the last checkpoint, or the log is not followed.
            OSError: the log is unreachable.
        """
        checkpoint = Checkpoint.read(fetch_url(f"{address}/checkpoint").decode())
        last = self.last(checkpoint.origin)
        since = last.size if last else 0
        if since > checkpoint.size:
            raise ProofFault(f"it has {checkpoint.size} entries, and had {since}")
        path = Tree(checkpoint.size, tiles_at(address)).consistency(since)
        answer = self.add_checkpoint(f"old {since}\n{hash_lines(path)}\n{checkpoint}")
        if answer.status != 200:
            raise ProofFault(answer.body.strip())
        return self._seen[checkpoint.origin]
