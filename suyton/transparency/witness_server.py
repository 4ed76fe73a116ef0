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
from suyton.transparency.merkle_tree import EMPTY_ROOT, Hashes, MerkleTree, ProofFault, check_consistency_proof
from suyton.transparency.signed_notes import (
    LOG,
    WITNESS,
    Checkpoint,
    SigningKey,
    Verifier,
    decode_hash_lines,
    encode_hash_lines,
    parse_unsigned_int,
)
from suyton.transparency.tiles import fetch_url, make_tile_fetcher


@dataclass(frozen=True)
class WitnessResponse:
    status: int
    body: str = ""
    kind: str = "text/plain; charset=utf-8"


class WitnessState:
    """A witness's state: its key, the logs that it follows, and their last checkpoints."""

    def __init__(self, file: Path, key: SigningKey) -> None:
        self._file = file
        self._key = key
        self._log_keys: set[Verifier] = set()
        self._last_checkpoints: dict[str, Checkpoint] = {}
        """Keyed by the log's name, which outlives its keys."""
        self._lock = threading.Lock()

    @classmethod
    def load_or_create(cls, file: Path, name: str = "", log_keys_to_add: Iterable[str] = ()) -> Self:
        stored_state: dict[str, Any] = {"logs": [], "seen": []}
        if file.exists():
            stored_state = json.loads(file.read_text("utf-8"))
            witness = cls(file, SigningKey.parse_private_key(stored_state["key"]))
        else:
            witness = cls(file, SigningKey.generate_key(name, WITNESS))

        witness._log_keys = {
            Verifier.parse_public_key(key_text) for key_text in (*stored_state["logs"], *log_keys_to_add)
        }
        if wrong_key := next((key for key in witness._log_keys if key.kind != LOG), None):
            raise ProofFault(f"the key of {wrong_key.name} is no log's")

        checkpoints = map(Checkpoint.parse_unverified, stored_state["seen"])
        witness._last_checkpoints = {checkpoint.origin: checkpoint for checkpoint in checkpoints}
        witness._save_to_file()
        return witness

    def _save_to_file(self) -> None:
        state = {
            "key": self._key.serialize_private_key(),
            "logs": sorted(map(str, self._log_keys)),
            "seen": list(map(str, self._last_checkpoints.values())),
        }
        secret_file.replace_file_atomically(self._file, json.dumps(state, ensure_ascii=False, indent=1))

    @property
    def public_key(self) -> Verifier:
        return self._key.public_key

    def find_last_checkpoint(self, origin: str) -> Checkpoint | None:
        return self._last_checkpoints.get(origin)

    def serve_last_checkpoint(self, origin_hash: str) -> WitnessResponse:
        for origin, checkpoint in self._last_checkpoints.items():
            if sha256(origin.encode()).hexdigest() == origin_hash:
                return WitnessResponse(200, str(checkpoint))
        return WitnessResponse(404, "nothing was seen of such a log\n")

    def handle_cosign_request(self, request_body: str) -> WitnessResponse:
        """Handle ``add-checkpoint``: cosign a checkpoint that extends the last one seen."""
        head, _, note = request_body.partition("\n\n")
        size_line, *hash_lines = head.split("\n")
        try:
            old_size = parse_unsigned_int(size_line.removeprefix("old "))
            hashes = decode_hash_lines(hash_lines)
            checkpoint = Checkpoint.parse_unverified(note)
        except ProofFault as error:
            return WitnessResponse(400, f"{error}\n")

        with self._lock:
            return self._verify_and_cosign(checkpoint, old_size, hashes)

    def _verify_and_cosign(self, checkpoint: Checkpoint, old_size: int, path: Hashes) -> WitnessResponse:
        log_keys = [key for key in self._log_keys if key.name == checkpoint.origin]
        if not log_keys:
            return WitnessResponse(404, f"this witness does not follow {checkpoint.origin}\n")
        try:
            # A forged signature raises ProofFault.
            signing_times = [checkpoint.note.verify_and_get_signing_time(key) for key in log_keys]
            if not any(signing_times):
                return WitnessResponse(403, "this log has not signed it\n")
        except ProofFault as error:
            return WitnessResponse(403, f"{error}\n")

        if old_size > checkpoint.size:
            return WitnessResponse(400, "the old size is above the new one\n")
        last_checkpoint = self.find_last_checkpoint(checkpoint.origin)
        last_size, last_root = (last_checkpoint.size, last_checkpoint.root) if last_checkpoint else (0, EMPTY_ROOT)
        if old_size != last_size:
            return WitnessResponse(409, f"{last_size}\n", "text/x.tlog.size")
        try:
            check_consistency_proof(last_size, last_root, checkpoint.size, checkpoint.root, path)
        except ProofFault as error:
            return WitnessResponse(422, f"{error}\n")

        cosignature = self._key.sign_note(checkpoint.note.text, datetime.now(UTC))
        log_signatures = (
            signature for signature in checkpoint.note.signatures if any(map(signature.has_name_and_id_of, log_keys))
        )
        self._last_checkpoints[checkpoint.origin] = checkpoint.replace_signatures((*log_signatures, cosignature))
        self._save_to_file()
        return WitnessResponse(200, str(cosignature))

    def fetch_and_cosign_checkpoint(self, log_url: str) -> Checkpoint:
        """Cosign a log's checkpoint. Raise ProofFault if the log is unknown or rewritten, OSError if down."""
        checkpoint = Checkpoint.parse_unverified(fetch_url(f"{log_url}/checkpoint").decode())
        last_checkpoint = self.find_last_checkpoint(checkpoint.origin)
        old_size = last_checkpoint.size if last_checkpoint else 0
        if old_size > checkpoint.size:
            raise ProofFault(f"it has {checkpoint.size} entries, and had {old_size}")

        path = MerkleTree(checkpoint.size, make_tile_fetcher(log_url)).build_consistency_proof(old_size)
        response = self.handle_cosign_request(f"old {old_size}\n{encode_hash_lines(path)}\n{checkpoint}")
        if response.status != 200:
            raise ProofFault(response.body.strip())
        return self._last_checkpoints[checkpoint.origin]
