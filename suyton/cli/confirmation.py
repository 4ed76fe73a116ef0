"""Ask the operator before a command destroys something."""

import sys

import click

from suyton.cli.base import format_console_message
from suyton.process import CannotStart

YES = frozenset({"y", "yes", "c", "có", "co"})


def require_confirmation(message_key: str, *, is_yes_without_input: bool = False, **params: object) -> None:
    """Ask the question that has this wording key, and raise CannotStart unless the answer is yes."""
    try:
        reply = input(f"{format_console_message(message_key, **params)} ").strip().lower()
    except (EOFError, OSError):  # nohup makes the input unreadable
        reply = None
    if not sys.stdin.isatty():
        click.echo()  # no terminal has echoed the end of the line
        if reply is None and is_yes_without_input:
            return
    if reply not in YES:
        raise CannotStart(cause="not_confirmed" if reply is None else "nothing_changed")
