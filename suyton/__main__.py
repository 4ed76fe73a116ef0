"""The ``suyton`` command. Each subcommand imports what it needs only when it is called."""

import argparse
import gc
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from functools import partial
from io import TextIOWrapper
from pathlib import Path

from suyton.demo.phases import Phase
from suyton.domain.calendar import HANOI
from suyton.process import CannotStart, end, find_shadowing_package, language_of_console

VAR = Path("var")
KEY_ACTIONS = {
    "new": "make a file with one key, readable by its owner alone",
    "add": "add a key that opens; restart every process, then promote it",
    "promote": "let the newest key close from the next start on",
}


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="suyton", description=(__doc__ or "").partition(".")[0])
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    serve = commands.add_parser("serve", help="run everything here, with the demo province")
    serve.add_argument("--var", type=Path, default=VAR, help="folder for all state (var)")
    serve.add_argument("--host", default="127.0.0.1")
    serve.add_argument("--port", type=int, default=8080)
    serve.add_argument("--empty", action="store_true", help="begin a province of your own")
    serve.add_argument("--no-story", action="store_true", help="start without the 2023 story")
    serve.add_argument(
        "--province",
        default="bac-kan",
        choices=("bac-kan", "son-ha"),
        help="the demonstration: Bắc Kạn in 2023, or the invented Sơn Hà for `suyton demo`",
    )
    serve.add_argument("--metrics", default="", metavar="HOST:PORT", help="serve figures there")
    _add_language_option(serve)
    commands.add_parser("worker", help="run a Temporal worker (SUYTON_* settings)")
    commands.add_parser("check-worker", help="tell whether a worker of this machine is at work")
    commands.add_parser("api", help="run the API (SUYTON_* settings)")
    migrate = commands.add_parser("migrate", help="bring the database to this version's schema")
    migrate.add_argument(
        "--restored", action="store_true", help="other tools than `suyton restore` put it back"
    )
    story = commands.add_parser("story", help="play a story through a running service's API")
    story.add_argument("name", help="bac-kan-2023")
    story.add_argument("--at", default="http://127.0.0.1:8080", help="the service's address")
    demo = commands.add_parser("demo", help="fill a running demonstration with a province's year")
    demo.add_argument("--stage", type=Phase, choices=list(Phase), default=Phase.CLOSING)
    demo.add_argument("--year", type=int, default=datetime.now(HANOI).year)
    demo.add_argument("--dossiers", type=int, default=400)
    demo.add_argument("--seed", type=int, default=1, help="the same one gives the same dossiers")
    demo.add_argument("--at", default="http://127.0.0.1:8080", help="the service's address")
    _add_language_option(demo)
    verify = commands.add_parser(
        "verify", help="check the whole audit log, all cases and documents"
    )
    verify.add_argument("--var", type=Path, default=VAR, help="an embedded service's folder")
    verify.add_argument(
        "--checkpoint",
        type=Path,
        action="append",
        default=[],
        help="a checkpoint of the log that was kept elsewhere; several can be given",
    )
    verify.add_argument(
        "--sum-file",
        type=Path,
        help="keeps the result for the next check; store it outside the database",
    )
    _add_verify_commands(verify)
    _add_backup_commands(commands)
    access = commands.add_parser("access", help="reset a password that no administrator can reset")
    access.add_argument("login", help="username; the old password and all passkeys stop working")
    access.add_argument("--reason", required=True, help="recorded in the audit log")
    access.add_argument("--var", type=Path, default=VAR, help="an embedded service's folder")
    province = commands.add_parser("province", help="set up a province")
    actions = province.add_subparsers(dest="action", required=True, metavar="ACTION")
    load = actions.add_parser("load", help="load a province file; again changes nothing")
    load.add_argument("file", type=Path)
    _add_payload_key_commands(
        commands.add_parser("payload-keys", help="keys that encrypt what Temporal carries")
    )
    log_key = commands.add_parser("log-key", help="make the key that signs the transparency log")
    log_key.add_argument("file", type=Path)
    log_key.add_argument("name", help="of the log, for good: its address, as thidua.example.vn/log")
    _add_witness_options(
        commands.add_parser("witness", help="follow another office's log, and confirm it")
    )
    _add_certificate_commands(
        commands.add_parser("certificate", help="link signing certificates to people")
    )
    _add_rules_commands(
        commands.add_parser("rules", help="check, list, explain and compare the rule packs")
    )
    _add_client_commands(commands)
    return parser


def _add_payload_key_commands(keys: argparse.ArgumentParser) -> None:
    actions = keys.add_subparsers(dest="action", required=True, metavar="ACTION")
    for action, help_text in KEY_ACTIONS.items():
        actions.add_parser(action, help=help_text).add_argument("file", type=Path)
    actions.add_parser("check", help="tell whether the older keys are still needed")


def _add_language_option(command: argparse.ArgumentParser) -> None:
    """Add `--lang`, which defaults to the language of the locale."""
    language = language_of_console(os.environ)
    command.add_argument("--lang", choices=("vi", "en"), default=language, help="(as LANG says)")


def _add_backup_commands(commands: "argparse._SubParsersAction[argparse.ArgumentParser]") -> None:
    backup = commands.add_parser(
        "backup", help="copy Temporal, database and documents, at any time"
    )
    backup.add_argument("folder", type=Path, help="gets a new folder named by the time (UTC)")
    backup.add_argument(
        "--keep-days", type=int, default=0, help="remove older backups afterwards (0: none)"
    )
    backup.add_argument(
        "--check", action="store_true", help="take none: prove the newest in an empty database"
    )
    restore = commands.add_parser("restore", help="restore a backup, while the service is stopped")
    restore.add_argument(
        "folder", type=Path, help="such as backups/2026-12-18T03-00-00; backups: the newest"
    )
    restore.add_argument("--yes", action="store_true", help="do not ask on a terminal")
    restore.add_argument(
        "--without-engine", action="store_true", help="leave out Temporal's database"
    )
    for action in (backup, restore):
        action.add_argument("--var", type=Path, default=VAR, help="an embedded service's folder")
    repair = commands.add_parser("repair", help="start cases again that Temporal has lost")
    repair.add_argument(
        "--only-look", action="store_true", help="show what differs, change nothing"
    )
    repair.add_argument(
        "--by-register",
        action="store_true",
        help="also where Temporal knows more, which is then lost, or does not answer",
    )
    what = repair.add_subparsers(dest="what", metavar="WHAT")
    data = what.add_parser("data", help="repair violations of invariants that can be derived")
    accept = what.add_parser("accept", help="stop listing a violation that was reviewed")
    accept.add_argument("code", help="as `suyton verify invariants` prints it")
    accept.add_argument("--reason", required=True, help="recorded in the audit log")
    for action in (data, accept):
        action.add_argument("--var", type=Path, default=VAR, help="an embedded service's folder")


def _add_client_commands(commands: "argparse._SubParsersAction[argparse.ArgumentParser]") -> None:
    """Add the commands that call the API from any machine; see docs/other-systems.md."""
    everywhere = argparse.ArgumentParser(add_help=False)
    everywhere.add_argument("--at", help="the service's address (where one signed in)")
    everywhere.add_argument("--lang", choices=("vi", "en"), default="vi")
    everywhere.add_argument("--json", action="store_true", help="JSON in place of a table")
    add = partial(commands.add_parser, parents=[everywhere])
    joining = add("sign-in", help="keep a token for the commands below")
    joining.add_argument("login", help="username, or the link to a program's account")
    add("tasks", help="what waits for me")
    submit = add("submit", help="send nominations, one in each file")
    submit.add_argument("files", nargs="+", type=Path, metavar="FILE", help="a nomination in TOML")
    submit.add_argument("--again", action="store_true", help="nominate again what was withdrawn")
    sign = add("sign", help="read and sign decisions")
    sign.add_argument("decisions", nargs="*", metavar="DECISION", help="all that wait for me")
    sign.add_argument(
        "--papers", type=Path, default=Path(), help="folder for the documents to read"
    )
    sign.add_argument("--signed", type=Path, metavar="FILE", help="the document, signed elsewhere")
    history = add("history", help="what was done, and by whom")
    history.add_argument("case", nargs="?", default="", help="a nomination; or noun:id for others")


def _add_certificate_commands(certificate: argparse.ArgumentParser) -> None:
    actions = certificate.add_subparsers(dest="action", required=True, metavar="ACTION")
    bind = actions.add_parser("bind", help="link a signing certificate to a person, or to the seal")
    bind.add_argument("holder", help="a username; or “seal” for the digital seal of the office")
    bind.add_argument("file", type=Path, help="the certificate alone, PEM or DER")
    unbind = actions.add_parser("unbind", help="no longer accept its signatures")
    unbind.add_argument("fingerprint", help="its SHA-256, as `list` shows it")
    unbind.add_argument("--reason", required=True)
    for action in (bind, actions.add_parser("list", help="every certificate of a province")):
        action.add_argument("--province", required=True, help="such as bac-kan")
    for action in (bind, unbind):
        action.add_argument("--by", required=True, help="the administrator's username")


def _add_witness_options(witness: argparse.ArgumentParser) -> None:
    witness.add_argument("file", type=Path, help="holds its key and what it has seen; begun if new")
    witness.add_argument("--name", default="", help="its own, for a new file: noivu.example.vn")
    witness.add_argument(
        "--follow", action="append", default=[], metavar="KEY", help="a log's public key"
    )
    witness.add_argument(
        "--look",
        metavar="ADDRESS",
        help="go and see a log now, such as https://thidua.example.vn/log",
    )
    witness.add_argument("--host", default="127.0.0.1")
    witness.add_argument("--port", type=int, help="serve there, so that logs can ask")


def _add_verify_commands(verify: argparse.ArgumentParser) -> None:
    what = verify.add_subparsers(dest="what", metavar="WHAT")
    invariants = what.add_parser("invariants", help="check only that cases agree with each other")
    invariants.add_argument(
        "--var", type=Path, default=argparse.SUPPRESS, help="an embedded service's folder"
    )
    invariants.add_argument(
        "--at-once", action="store_true", help="also cases with an act in the last ten minutes"
    )
    case = what.add_parser("case", help="check a case file for an inspector, and tell what it says")
    case.add_argument("file", type=Path)
    case.add_argument(
        "--log",
        action="append",
        default=[],
        metavar="KEY",
        help="the log's public key, from elsewhere",
    )
    case.add_argument("--lang", choices=("vi", "en"), default="vi")
    count = what.add_parser("count", help="count a published ballot again, from its file alone")
    count.add_argument("file", type=Path)
    count.add_argument(
        "--receipt", metavar="SUM", help="whether this receipt's ballot paper was counted"
    )
    paper = what.add_parser("paper", help="check that an issued PDF is in a log, by its own proof")
    paper.add_argument("file", type=Path)
    paper.add_argument(
        "--log", action="append", required=True, metavar="KEY", help="the log's public key"
    )
    paper.add_argument(
        "--witness",
        action="append",
        default=[],
        metavar="KEY",
        help="public key of a witness you trust",
    )
    for one in (count, paper):
        one.add_argument("--lang", choices=("vi", "en"), default="vi")


def _add_rules_commands(rules: argparse.ArgumentParser) -> None:
    actions = rules.add_subparsers(dest="action", required=True, metavar="ACTION")
    check = actions.add_parser("check", help="read every pack strictly; name the first fault")
    check.add_argument("directory", type=Path, nargs="?", help="a folder with packs/ (our own)")
    listing = actions.add_parser("list", help="the awards of each pack, with their routes")
    explain = actions.add_parser("explain", help="all that a pack says of an award, with sources")
    award = "such as provincial_emulation_flag (what holds for all awards)"
    explain.add_argument("award", nargs="?", default="", help=award)
    explain.add_argument("--pack", help="such as 2024-01 (the newest)")
    explain.add_argument("--lang", choices=("vi", "en"), default="vi")
    diff = actions.add_parser("diff", help="what differs between two packs")
    diff.add_argument("old", help="such as 2024-01, or 2024-01+son-ha with that overlay")
    diff.add_argument("new")
    diff.add_argument("--award", help="only for this award")
    diff.add_argument("--lang", choices=("vi", "en"), default="vi")
    acts = actions.add_parser("acts", help="who can do what, at which step of a case")
    acts.add_argument("case", nargs="?", default="", help="such as nomination (all)")
    for action in (check, listing, explain, diff):
        action.add_argument("--overlay", default="", help="a province's overlay (none)")
        action.add_argument(
            "--province",
            default="",
            metavar="ID",
            help="with its own settings, from the database of SUYTON_DATABASE_URL",
        )


def run(arguments: Sequence[str]) -> int:
    """Run one command and return its exit status."""
    args = _parser().parse_args(arguments)
    if fault := find_shadowing_package():
        sys.stderr.write(f"{fault}\n")
        return 1
    return COMMANDS.get(args.command, _run_production_command)(args)


# Each handler imports lazily, so that a command that checks one file starts without loading the
# service.


def _run_serve(args: argparse.Namespace) -> int:
    from suyton.wording import Wording

    # Before the imports: the first ones after an installation take seconds.
    print(Wording.load().say(args.lang, "console.starting"), flush=True)  # noqa: T201

    from suyton.cli.serve import ServeOptions, serve

    return serve(
        ServeOptions(
            args.var,
            args.host,
            args.port,
            not args.no_story,
            args.metrics,
            is_empty=args.empty,
            province_id=args.province,
            language=args.lang,
        )
    )


def _run_demo(args: argparse.Namespace) -> int:
    from suyton.demo.season import SeasonOptions, play

    options = SeasonOptions(args.year, args.stage, args.dossiers, args.seed)
    return play(args.at, options, language=args.lang)


def _run_rules(args: argparse.Namespace) -> int:
    from suyton.cli.rules import rules

    return rules(args)


def _run_verify(args: argparse.Namespace) -> int:
    """Verify the whole audit log, the invariants, or one self-contained file."""
    match args.what:
        case "case":
            from suyton.cli.cases import verify_case

            return verify_case(args)
        case "count":
            from suyton.cli.counts import verify_count

            return verify_count(args)
        case "paper":
            from suyton.cli.paper_proof import verify_paper

            return verify_paper(args)
        case "invariants":
            return _run_invariants(args)
    return _run_production_command(args)


def _run_repair(args: argparse.Namespace) -> int:
    if args.what and (args.only_look or args.by_register):
        sys.stderr.write(
            f"`suyton repair {args.what}` takes neither --only-look nor --by-register. "
            "To look, run `suyton verify invariants`.\n"
        )
        return 2
    return _run_invariants(args) if args.what else _run_backup_command(args)


def _run_invariants(args: argparse.Namespace) -> int:
    from suyton.cli import invariants
    from suyton.cli.production import run_on_database

    run = partial(run_on_database, os.environ, args.var)
    match args.what:
        case "data":
            return run(invariants.repair_data)
        case "accept":
            return run(partial(invariants.accept_violation, code=args.code, reason=args.reason))
    return run(partial(invariants.verify_invariants, at_once=args.at_once))


def _run_certificate(args: argparse.Namespace) -> int:
    from suyton.cli.certificates import certificate

    return certificate(args, os.environ)


def _run_witness(args: argparse.Namespace) -> int:
    from suyton.cli.witness import new_log_key, witness

    return witness(args) if args.command == "witness" else new_log_key(args.file, args.name)


def _run_client_command(args: argparse.Namespace) -> int:
    from suyton.cli.client import client

    return client(args, os.environ)


def _run_check_worker(_args: argparse.Namespace) -> int:
    from suyton.cli.check_worker import check_worker

    return check_worker(os.environ)


def _run_worker_command(_args: argparse.Namespace) -> int:
    import worker

    return worker.work(os.environ)


def _run_production_command(args: argparse.Namespace) -> int:
    from suyton.cli import production as commands

    match args.command:
        case "story":
            return commands.story(args.name, args.at)
        case "verify":
            return commands.verify(os.environ, args.var, args.sum_file, args.checkpoint)
        case "access":
            return commands.renew_access(os.environ, args.var, args.login, args.reason)
        case "province":
            return commands.load_province(os.environ, args.file)
        case "payload-keys" if args.action == "check":
            from suyton.cli.key_usage import check_keys

            return check_keys(os.environ)
        case "payload-keys":
            return commands.change_keys(args.action, args.file)
        case "migrate":
            return commands.run_production_command("migrate", os.environ, is_restored=args.restored)
    return commands.run_production_command(args.command, os.environ)


def _run_backup_command(args: argparse.Namespace) -> int:
    """Run `backup`, `restore` or `repair`."""
    from suyton.cli.backup import Stores, backup, check, restore
    from suyton.cli.repair import repair
    from suyton.settings import SettingsFault

    try:
        match args.command:
            case "backup" if args.check:
                return check(Stores.of(os.environ, args.var), args.folder)
            case "backup":
                stores = Stores.of(os.environ, args.var)
                return backup(stores, args.folder, args.keep_days)
            case "restore":
                stores = Stores.of(os.environ, args.var)
                return restore(
                    stores,
                    args.folder,
                    is_agreed=args.yes,
                    without_engine=args.without_engine,
                )
        return repair(os.environ, only_look=args.only_look, by_register=args.by_register)
    except (SettingsFault, CannotStart) as error:
        sys.stderr.write(f"{error}\n")
        return 2


COMMANDS: Mapping[str, Callable[[argparse.Namespace], int]] = {
    "serve": _run_serve,
    "demo": _run_demo,
    "rules": _run_rules,
    "verify": _run_verify,
    "certificate": _run_certificate,
    "log-key": _run_witness,
    "witness": _run_witness,
    "worker": _run_worker_command,
    "check-worker": _run_check_worker,
    "repair": _run_repair,
    **dict.fromkeys(("backup", "restore"), _run_backup_command),
    **dict.fromkeys(("sign-in", "tasks", "submit", "sign", "history"), _run_client_command),
}
"""Handlers by command. `_run_production_command` handles all others."""


def main() -> None:
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):  # the console may lack Vietnamese characters
            stream.reconfigure(errors="replace")
    gc.set_threshold(50_000)  # otherwise garbage collection takes a fifth of the startup
    try:
        status = run(sys.argv[1:])
    except KeyboardInterrupt:
        status = 130
    except SystemExit as exit_:  # argparse has printed the error
        status = exit_.code if isinstance(exit_.code, int) else 1
    end(status)


if __name__ == "__main__":
    main()
