"""``suyton submit``, ``tasks``, ``sign`` and ``history``: the service from a terminal elsewhere.

A token comes from the environment or from a file that its owner alone can read; ``suyton sign-in``
makes that file. What is asked for goes to standard output, all else to standard error.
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

from suyton.client.connection import Json, NoAnswer, Refused, ServiceConnection
from suyton.client.operations import Suyton
from suyton.commands.terminal import Terminal

DONE, REFUSED, WRONG = 0, 1, 2
TOKEN, TOKEN_FILE, ADDRESS = "SUYTON_CLIENT_TOKEN", "SUYTON_CLIENT_FILE", "SUYTON_CLIENT_ADDRESS"
LOCAL = "http://127.0.0.1:8080"
FOR_OTHERS = 0o077
"""The rights of everyone but a file's owner."""
MOST_LINES = 50
DAYS = 90
"""A person's token runs out; a program's lasts until its account gets another link."""


class UsageFault(Exception):
    """What was asked cannot be done as it is written; the sentence says what to do."""


def client(asked: Namespace, environ: Mapping[str, str]) -> int:
    """0: done; 1: the service refused something; 2: what was asked cannot be done as written."""
    terminal = Terminal(asked)
    try:
        if asked.command == "sign-in":
            return _sign_in(terminal, asked, environ)
        address, token = _token(terminal, asked, environ)
        with Suyton(address, token, language=asked.lang) as suyton:
            return _COMMANDS[asked.command](suyton, terminal, asked)
    except UsageFault as fault:
        terminal.tell(str(fault))
        return WRONG
    except Refused as refusal:
        terminal.tell(say_refusal(refusal))
        return REFUSED
    except NoAnswer as fault:
        terminal.tell(terminal.say("no_answer", address=fault.address))
        return REFUSED


def say_refusal(refusal: Refused) -> str:
    """Why, and where a field is wrong which one."""
    faults = refusal.facts.items() if refusal.code == "request_invalid" else ()
    return "\n".join([refusal.sentence or str(refusal), *(f"  {at}: {why}" for at, why in faults)])


# --- the token -----------------------------------------------------------------------------------


def _file(environ: Mapping[str, str]) -> Path:
    return Path(environ.get(TOKEN_FILE) or Path.home() / ".config" / "suyton" / "token")


def _token(terminal: Terminal, asked: Namespace, environ: Mapping[str, str]) -> tuple[str, str]:
    """Where the service is, and the token; the file has both, or the token alone."""
    at, token, file = asked.at or environ.get(ADDRESS, ""), environ.get(TOKEN, ""), _file(environ)
    if token:
        return at or LOCAL, token
    if not file.is_file():
        raise UsageFault(terminal.say("no_token", file=file, variable=TOKEN))
    if file.stat().st_mode & FOR_OTHERS:
        raise UsageFault(terminal.say("token_open", file=file))
    kept = file.read_text("utf-8").split()
    if not 1 <= len(kept) <= 2:
        raise UsageFault(terminal.say("no_token", file=file, variable=TOKEN))
    return at or (kept[0] if len(kept) == 2 else LOCAL), kept[-1]


def _sign_in(terminal: Terminal, asked: Namespace, environ: Mapping[str, str]) -> int:
    """By a password; or by the link to an account that is a program's from then on."""
    home, is_link, _ = asked.login.partition("/join/")
    address, file = asked.at or (home if is_link else environ.get(ADDRESS)) or LOCAL, _file(environ)
    if is_link:
        path, wanted = "/tokens/of-programs", {"link": asked.login}
    else:
        path, wanted = "/tokens", {"login": asked.login, "days": DAYS}
        wanted["password"] = _secret(terminal.say("password"))
    with ServiceConnection(address) as line:
        headers = {"Accept-Language": asked.lang}
        given = line.send("POST", path, json=wanted | {"name": "suyton"}, headers=headers)
    file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    file.unlink(missing_ok=True)
    file.touch(mode=0o600)
    file.write_text(f"{address} {given['token']}\n", "utf-8")
    terminal.tell(terminal.say("signed_in", address=address, file=file))
    return DONE


def _secret(question: str) -> str:
    """Typed unseen, or the first line of what another program writes."""
    return getpass(f"{question}: ") if sys.stdin.isatty() else sys.stdin.readline().rstrip("\n")


# --- the commands --------------------------------------------------------------------------------


def _tasks(suyton: Suyton, terminal: Terminal, asked: Namespace) -> int:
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


def _history(suyton: Suyton, terminal: Terminal, asked: Namespace) -> int:
    """Show the history of one case whole, or of everything the latest lines."""
    chain = asked.case if ":" in asked.case or not asked.case else f"nomination:{asked.case}"
    lines = suyton.work.history(chain=chain)
    found = list(lines if chain else islice(lines, MOST_LINES))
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
    """Name who stands behind an entry: of a signature that the office entered, both people."""
    signature = line.get("signature") or {}
    if signature.get("entered_by"):
        return terminal.signature(signature)
    return str((line.get("caused_by") or {}).get("name") or line["entry"]["account_name"])


def _submit(suyton: Suyton, terminal: Terminal, asked: Namespace) -> int:
    """Every file is read before the first is sent, so that a typing error leaves nothing half done."""
    proposals = [_proposal(terminal, file) for file in asked.files]
    outcomes: list[Json] = []
    for place, (file, proposal) in enumerate(zip(asked.files, proposals, strict=True), start=1):
        terminal.progress(f"{place}/{len(proposals)}  {file}")
        try:
            outcomes.append({"file": str(file), **_propose(suyton, proposal, again=asked.again)})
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


def _proposal(terminal: Terminal, file: Path) -> Json:
    """What a file proposes, with the papers of its dossier by kind."""
    try:
        proposal = tomllib.loads(file.read_text("utf-8-sig"))
    except (OSError, ValueError) as fault:
        raise UsageFault(terminal.say("unreadable", file=file, fault=fault)) from fault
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
    """Send a proposal and tell where the case stands now. The same file is the same proposal,
    however often it is sent."""
    papers = [suyton.documents.store(file=file, kind=kind) for kind, file in proposal["dossier"]]
    wanted = proposal | {"dossier": papers}
    same = sha256(json.dumps(wanted, sort_keys=True, default=str).encode()).hexdigest()
    try:
        receipt = suyton.nominations.propose(**wanted, key=str(uuid4()) if again else same)
    except TypeError as fault:  # a field that no proposal has
        raise Refused(
            "/nominations", 0, {"code": "request_invalid", "detail": str(fault)}
        ) from fault
    nomination_id = receipt["chain"].partition(":")[2]
    stage = suyton.nominations.get(nomination_id)["stage"]
    return {"nomination_id": nomination_id, "stage": stage, "receipt": receipt}


def _sign(suyton: Suyton, terminal: Terminal, asked: Namespace) -> int:
    """The papers are fetched first: what is signed is what was read, or nothing."""
    if asked.signed:
        return _sign_outside(suyton, terminal, asked)
    waiting = [
        one["subject"].partition(":")[2] for one in suyton.work.tasks() if one["act"] == "sign"
    ]
    decisions = [suyton.decisions.get(one) for one in asked.decisions or waiting]
    rows = []
    for decision in decisions:
        suyton.decisions.prepare(decision["id"])
        file = asked.papers / f"{decision['id']}.pdf"
        file.write_bytes(suyton.decisions.paper(decision["id"], "prepared"))
        rows.append(
            (decision["id"], decision["title"], str(len(decision["recipients"])), str(file))
        )
    terminal.show(decisions, "decision", "title", "recipients", "file", rows=rows)
    has_key = decisions and suyton.organisation.signing(decisions[0]["province_id"])["has_own_key"]
    secret = _secret(terminal.say("pin")) if has_key else ""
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


def _sign_outside(suyton: Suyton, terminal: Terminal, asked: Namespace) -> int:
    if len(asked.decisions) != 1 or not asked.signed.is_file():
        raise UsageFault(terminal.say("signed_wrong", file=asked.signed))
    (decision,) = asked.decisions
    document = suyton.documents.store(file=asked.signed, kind="signature")
    suyton.decisions.sign(decision, document=document)
    terminal.tell(f"✓ {decision}")
    return DONE


_COMMANDS = {"tasks": _tasks, "history": _history, "submit": _submit, "sign": _sign}
