"""``suyton verify``. Imports are lazy, so that checking one file does not load the service."""

from collections.abc import Sequence
from functools import partial
from pathlib import Path

import click

from suyton.cli.base import VAR_HELP, CommandGroup, var_option


@click.group(
    cls=CommandGroup,
    invoke_without_command=True,
    lazy_commands={
        "case": ("verification.case_file:verify_case", "Verify an exported case file, and print its history."),
        "count": (
            "verification.ballot_count:verify_ballot_count_file",
            "Recount a published ballot from its file alone.",
        ),
        "paper": ("verification.paper_log_proof:verify_paper", "Check that an issued PDF is in a transparency log."),
    },
)
@var_option
@click.option("--checkpoint", "checkpoint_files", type=Path, multiple=True, help="A saved checkpoint; repeatable.")
@click.option(
    "--sum-file",
    "hash_file",
    type=Path,
    help="Saves the audit log's hash for the next check. Store it outside the database.",
)
@click.pass_context
def verify_stored_data(ctx: click.Context, home: Path, checkpoint_files: Sequence[Path], hash_file: Path | None) -> int:
    if ctx.invoked_subcommand:
        if checkpoint_files or hash_file:
            raise click.UsageError("--checkpoint and --sum-file apply only to `suyton verify` without a subcommand.")
        return 0
    from suyton.cli.verification.audit_log import verify_service_data

    return verify_service_data(ctx.obj, home, hash_file, checkpoint_files)


@verify_stored_data.command("invariants")
@click.option("--var", "home", type=Path, help=VAR_HELP)
@click.option("--at-once", is_flag=True, help="Include cases with an act in the last ten minutes.")
@click.pass_context
def verify_invariants_only(ctx: click.Context, home: Path | None, at_once: bool) -> int:
    """Check only that the cases agree with each other."""
    from suyton.cli.database_access import check_database
    from suyton.cli.invariants import verify_invariants

    home = home or (ctx.parent or ctx).params["home"]  # --var may precede the subcommand
    return check_database(ctx.obj, home, partial(verify_invariants, at_once=at_once))
