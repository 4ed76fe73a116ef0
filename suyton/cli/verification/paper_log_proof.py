"""``suyton verify paper``: check a paper's transparency log proof, using only public keys."""

import sys
from collections.abc import Sequence
from pathlib import Path

import click

from suyton.adapters.documents.signing.signature_extraction import read_log_proof_and_hashes
from suyton.cli.base import command, language_option, print_error
from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.proofs import LoggedEntry, Proof
from suyton.transparency.signed_notes import Verifier
from suyton.wording import Language, Wording


@command
@click.argument("file", type=Path)
@click.option("--log", "log_keys", multiple=True, required=True, metavar="KEY", help="The log's public key.")
@click.option("--witness", "witness_keys", multiple=True, metavar="KEY", help="A trusted witness's key.")
@language_option
def verify_paper(file: Path, log_keys: Sequence[str], witness_keys: Sequence[str], language: Language) -> int:
    wording = Wording.load()
    try:
        log_verifiers = [Verifier.parse_public_key(key) for key in log_keys]
        witness_verifiers = [Verifier.parse_public_key(key) for key in witness_keys]
        proof_text, file_hashes = read_log_proof_and_hashes(file.read_bytes())
    except (ProofFault, OSError) as error:
        return print_error(error)
    except Exception:  # a crafted file can make the parser raise anything
        return print_error(wording.format_message(language, "page.verify.unreadable"))

    try:
        proof = Proof.parse_unverified(proof_text)
        if not proof.refers_to_file(file_hashes):
            raise ProofFault("it belongs to another file")
        entry = proof.verify_inclusion(log_verifiers, witness_verifiers)
    except ProofFault as error:
        sys.stdout.write(f"✗ {wording.format_message(language, 'page.verify.log_false')}: {error}\n")
        return 1

    _print_log_entry(wording, language, entry)
    return 0


def _print_log_entry(wording: Wording, language: Language, entry: LoggedEntry) -> None:
    position_text = wording.format_message(language, "page.verify.log_place", place=entry.place, at=entry.at)
    lines = [f"✓ {position_text} ({entry.log})"]
    for witness, at in entry.seen.items():
        lines.append(f"✓ {wording.format_message(language, 'page.verify.log_seen', witness=witness, at=at)}")
    if not entry.seen:
        lines.append(wording.format_message(language, "page.verify.log_unseen"))
    sys.stdout.write("\n".join([*lines, ""]))
