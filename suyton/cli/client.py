"""The client commands `suyton sign-in`, `submit`, `tasks`, `sign` and `history`.

The API token comes from the environment, or from a file that only its owner may read, which `suyton
sign-in` creates. Results go to standard output and all else to standard error.
"""

import json
import sys
import time
import tomllib
from argparse import Namespace
from collections.abc import Mapping, Sequence
from getpass import getpass
from hashlib import sha256
from itertools import islice
from pathlib import Path
from uuid import uuid4

from suyton.cli.terminal import Terminal
from suyton.client.connection import Json, NoAnswer, Refused, ServiceConnection
from suyton.client.operations import Suyton

DONE, REFUSED, WRONG = 0, 1, 2
TOKEN, TOKEN_FILE, ADDRESS = "SUYTON_CLIENT_TOKEN", "SUYTON_CLIENT_FILE", "SUYTON_CLIENT_ADDRESS"
LOCAL = "http://127.0.0.1:8080"
GROUP_AND_OTHER_BITS = 0o077
"""The file permission bits for group and others."""
MOST_LINES = 50
DAYS = 90
"""The lifetime of a person's token. A service account's lasts until it gets a new link."""


class UsageFault(Exception):
    """A usage error; the message says how to fix it."""


def client(asked: Namespace, environ: Mapping[str, str]) -> int:
    """Run a client command and return its exit code.

    0 is success, 1 means that the service refused or did not answer, and 2 is a usage error.
    """
    terminal = Terminal(asked)
    try:
        if asked.command == "sign-in":
            return _sign_in(terminal, asked, environ)
        address, token = _read_url_and_token(terminal, asked, environ)
        with Suyton(address, token, language=asked.lang) as suyton:
            return _COMMANDS[asked.command](suyton, terminal, asked)
    except UsageFault as error:
        terminal.tell(str(error))
        return WRONG
    except Refused as refusal:
        terminal.tell(say_refusal(refusal))
        return REFUSED
    except NoAnswer as error:
        terminal.tell(terminal.say("no_answer", address=error.address))
        return REFUSED


def say_refusal(refusal: Refused) -> str:
    """Format a refusal, with a line for each invalid field."""
    field_errors = refusal.facts.items() if refusal.code == "request_invalid" else ()
    return "\n".join(
        [refusal.sentence or str(refusal), *(f"  {at}: {why}" for at, why in field_errors)]
    )


# --- the token -----------------------------------------------------------------------------------


def _token_file_path(environ: Mapping[str, str]) -> Path:
    return Path(environ.get(TOKEN_FILE) or Path.home() / ".config" / "suyton" / "token")


def _read_url_and_token(
    terminal: Terminal, args: Namespace, environ: Mapping[str, str]
) -> tuple[str, str]:
    """Return the service URL and the token, from the environment or the token file.

    The file holds both, or only the token.
    """
    url, token, file = (
        args.at or environ.get(ADDRESS, ""),
        environ.get(TOKEN, ""),
        _token_file_path(environ),
    )
    if token:
        return url or LOCAL, token
    if not file.is_file():
        raise UsageFault(terminal.say("no_token", file=file, variable=TOKEN))
    if file.stat().st_mode & GROUP_AND_OTHER_BITS:
        raise UsageFault(terminal.say("token_open", file=file))
    words = file.read_text("utf-8").split()
    if not 1 <= len(words) <= 2:
        raise UsageFault(terminal.say("no_token", file=file, variable=TOKEN))
    return url or (words[0] if len(words) == 2 else LOCAL), words[-1]


def _sign_in(terminal: Terminal, args: Namespace, environ: Mapping[str, str]) -> int:
    """Get a token and save it to the token file.

    A password signs a person in; an invitation link turns its account into a service account.
    """
    home, is_link, _ = args.login.partition("/join/")
    address, file = (
        args.at or (home if is_link else environ.get(ADDRESS)) or LOCAL,
        _token_file_path(environ),
    )
    if is_link:
        path, body = "/tokens/of-programs", {"link": args.login}
    else:
        path, body = "/tokens", {"login": args.login, "days": DAYS}
        body["password"] = _read_secret(terminal.say("password"))
    with ServiceConnection(address) as connection:
        headers = {"Accept-Language": args.lang}
        response = connection.send("POST", path, json=body | {"name": "suyton"}, headers=headers)
    file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    file.unlink(missing_ok=True)
    file.touch(mode=0o600)
    file.write_text(f"{address} {response['token']}\n", "utf-8")
    terminal.tell(terminal.say("signed_in", address=address, file=file))
    return DONE


def _read_secret(prompt: str) -> str:
    """Prompt for a secret without echo, or read one line from piped standard input."""
    return getpass(f"{prompt}: ") if sys.stdin.isatty() else sys.stdin.readline().rstrip("\n")


# --- the commands --------------------------------------------------------------------------------


def _tasks(suyton: Suyton, terminal: Terminal, args: Namespace) -> int:
    found = list(suyton.work.tasks())
    rows = (
        (
            terminal.time(one["until"]),
            terminal.term("act", one["act"]),
            one["title"],
            one["subject"],
        )
        for one in found
    )
    terminal.show(found, "until", "act", "title", "case", rows=rows)
    return DONE


def _history(suyton: Suyton, terminal: Terminal, args: Namespace) -> int:
    """Print a case's whole audit log, or without a case the latest entries."""
    chain = args.case if ":" in args.case or not args.case else f"nomination:{args.case}"
    entries = suyton.work.history(chain=chain)
    found = list(entries if chain else islice(entries, MOST_LINES))
    rows = (
        (
            terminal.time(entry["at"]),
            _who(terminal, one),
            terminal.term("tag", entry["tag"]),
            entry["reason"],
            *([] if chain else [entry["chain"]]),
        )
        for one, entry in ((one, one["entry"]) for one in found)
    )
    columns = ("at", "who", "act", "reason", *([] if chain else ["case"]))
    terminal.show(found, *columns, rows=rows)
    return DONE


def _who(terminal: Terminal, line: Json) -> str:
    """Return who made an audit entry; for a signature entered by the office, both people."""
    signature = line.get("signature") or {}
    if signature.get("entered_by"):
        return terminal.signature(signature)
    return str((line.get("caused_by") or {}).get("name") or line["entry"]["account_name"])


def _submit(suyton: Suyton, terminal: Terminal, args: Namespace) -> int:
    """Submit proposal files, reading all first so that a typo leaves nothing half done."""
    proposals = [_read_proposal(terminal, file) for file in args.files]
    outcomes: list[Json] = []
    for position, (file, proposal) in enumerate(zip(args.files, proposals, strict=True), start=1):
        terminal.progress(f"{position}/{len(proposals)}  {file}")
        try:
            outcomes.append({"file": str(file), **_propose(suyton, proposal, again=args.again)})
        except Refused as refusal:
            outcomes.append(
                {"file": str(file), "refused": refusal.code, "why": say_refusal(refusal)}
            )
    rows = (
        (
            one["file"],
            terminal.term("stage.unit", one.get("stage", "")) or "✗",
            one.get("why") or one["nomination_id"],
        )
        for one in outcomes
    )
    terminal.show(outcomes, "file", "stage", "case", rows=rows)
    return REFUSED if any("refused" in one for one in outcomes) else DONE


def _read_proposal(terminal: Terminal, file: Path) -> Json:
    """Read a TOML proposal and resolve its dossier into (kind, path) pairs."""
    try:
        proposal = tomllib.loads(file.read_text("utf-8-sig"))
    except (OSError, ValueError) as error:
        raise UsageFault(terminal.say("unreadable", file=file, fault=error)) from error
    dossier = proposal.get("dossier", {})
    if not isinstance(dossier, dict):
        raise UsageFault(terminal.say("dossier_wrong", file=file))
    proposal["dossier"] = [
        (kind, file.parent / name)
        for kind, names in dossier.items()
        for name in ([names] if isinstance(names, str) else names)
    ]
    if lacking := [str(paper) for _, paper in proposal["dossier"] if not paper.is_file()]:
        raise UsageFault(terminal.say("paper_missing", file=file, papers=", ".join(lacking)))
    return proposal


def _propose(suyton: Suyton, proposal: Json, *, again: bool) -> Json:
    """Upload the dossier, submit the proposal and return the nomination's id, stage and receipt.

    Unless `again` is set, the idempotency key is a hash of the content, so resending is harmless.
    """
    papers = [suyton.documents.store(file=file, kind=kind) for kind, file in proposal["dossier"]]
    fields = proposal | {"dossier": papers}
    content_hash = sha256(json.dumps(fields, sort_keys=True, default=str).encode()).hexdigest()
    try:
        receipt = suyton.nominations.propose(**fields, key=str(uuid4()) if again else content_hash)
    except TypeError as error:  # an unknown or missing field
        raise Refused(
            "/nominations", 0, {"code": "request_invalid", "detail": str(error)}
        ) from error
    nomination_id = receipt["chain"].partition(":")[2]
    stage = suyton.nominations.get(nomination_id)["stage"]
    return {"nomination_id": nomination_id, "stage": stage, "receipt": receipt}


def _sign(suyton: Suyton, terminal: Terminal, args: Namespace) -> int:
    """Download the decisions first and then sign them, so that what was read is signed."""
    if args.signed:
        return _sign_outside(suyton, terminal, args)
    waiting = [
        one["subject"].partition(":")[2] for one in suyton.work.tasks() if one["act"] == "sign"
    ]
    decisions = [suyton.decisions.get(one) for one in args.decisions or waiting]
    rows = []
    for decision in decisions:
        suyton.decisions.prepare(decision["id"])
        file = args.papers / f"{decision['id']}.pdf"
        file.write_bytes(suyton.decisions.paper(decision["id"], "prepared"))
        rows.append(
            (decision["id"], decision["title"], str(len(decision["recipients"])), str(file))
        )
    terminal.show(decisions, "decision", "title", "recipients", "file", rows=rows)
    has_key = decisions and suyton.organisation.signing(decisions[0]["province_id"])["has_own_key"]
    secret = _read_secret(terminal.say("pin")) if has_key else ""
    if not secret:
        terminal.tell(terminal.say("not_signed"))
        return DONE
    ids = [one["id"] for one in decisions]
    batch = suyton.decisions.begin_batch(act="sign", decision_ids=ids, secret=secret)
    while batch["ended_at"] is None and batch["standing"] != "interrupted":
        done = sum(one["standing"] != "waiting" for one in batch["items"])
        terminal.progress(f"{done}/{len(ids)}")
        time.sleep(0.5)
        batch = suyton.decisions.batch(batch["id"])
    return _report_signed(terminal, batch["items"])


def _report_signed(terminal: Terminal, items: Sequence[Json]) -> int:
    terminal.progress("")
    for one in items:
        why = terminal.refusal(one["error"], one["facts"]) if one["error"] else ""
        terminal.tell(f"{'✗' if why else '✓'} {one['decision_id']}  {why}".rstrip())
    return DONE if all(one["standing"] == "done" for one in items) else REFUSED


def _sign_outside(suyton: Suyton, terminal: Terminal, args: Namespace) -> int:
    if len(args.decisions) != 1 or not args.signed.is_file():
        raise UsageFault(terminal.say("signed_wrong", file=args.signed))
    (decision,) = args.decisions
    document = suyton.documents.store(file=args.signed, kind="signature")
    suyton.decisions.sign(decision, document=document)
    terminal.tell(f"✓ {decision}")
    return DONE


_COMMANDS = {"tasks": _tasks, "history": _history, "submit": _submit, "sign": _sign}
