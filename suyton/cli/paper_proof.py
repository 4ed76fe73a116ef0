"""``suyton verify paper``: check a paper's transparency log proof, using only public keys."""

import argparse
import sys

from suyton.adapters.documents.signing.evidence import read_proof_and_hashes
from suyton.transparency.notes import Verifier
from suyton.transparency.proofs import LoggedEntry, Proof
from suyton.transparency.tree import ProofFault
from suyton.wording import Language, Wording


def verify_paper(args: argparse.Namespace) -> int:
    """Verify the proof. Return 0 if it holds, 1 if not, 2 if a file or key is unreadable."""
    wording = Wording.load()
    try:
        logs, witnesses = (list(map(Verifier.read, keys)) for keys in (args.log, args.witness))
        written, hashes = read_proof_and_hashes(args.file.read_bytes())
    except (ProofFault, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 2
    except Exception:  # a crafted file can make the parser raise anything
        sys.stderr.write(f"{wording.say(args.lang, 'page.verify.unreadable')}\n")
        return 2
    try:
        proof = Proof.read(written)
        if not proof.covers(hashes):
            raise ProofFault("it is of another file")
        found = proof.check(logs, witnesses)
    except ProofFault as error:
        sys.stdout.write(f"✗ {wording.say(args.lang, 'page.verify.log_false')}: {error}\n")
        return 1
    _print_log_entry(wording, args.lang, found)
    return 0


def _print_log_entry(wording: Wording, language: Language, found: LoggedEntry) -> None:
    place = wording.say(language, "page.verify.log_place", place=found.place, at=found.at)
    lines = [f"✓ {place} ({found.log})"]
    for witness, at in found.seen.items():
        lines.append(f"✓ {wording.say(language, 'page.verify.log_seen', witness=witness, at=at)}")
    if not found.seen:
        lines.append(wording.say(language, "page.verify.log_unseen"))
    sys.stdout.write("\n".join([*lines, ""]))
