"""The line of progress that a slow command shows on a terminal."""

import sys

from suyton.cli.base import format_console_message

ERASE_LINE = "\r\033[K"


def show_progress(message: str) -> None:
    """Overwrite the line of progress, if standard error is a terminal."""
    if sys.stderr.isatty():
        sys.stderr.write(f"{ERASE_LINE}{message}")
        sys.stderr.flush()


def show_count(step: str, done: int, total: int) -> None:
    """Show how far a step has come. Its message has the wording key ``console.progress.STEP``."""
    show_progress(format_console_message(f"console.progress.{step}", done=done, total=total))


def clear_progress() -> None:
    show_progress("")
