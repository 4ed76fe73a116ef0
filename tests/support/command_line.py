"""Parse a `suyton` command line without running it."""

import shlex

import click

from suyton.__main__ import cli


def parse(line, environ=None):
    """Return the context of the last command named. Raises UsageError."""
    ctx = cli.make_context("suyton", shlex.split(line), obj=environ or {})
    while isinstance(ctx.command, click.Group) and ctx._protected_args:
        name, command, rest = ctx.command.resolve_command(ctx, [*ctx._protected_args, *ctx.args])
        ctx = command.make_context(name, rest, parent=ctx)
    return ctx
