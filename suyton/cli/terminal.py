"""Localised terminal output of commands: messages, tables and progress."""

import json
import sys
from argparse import Namespace
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from suyton.wording import Wording


class Terminal:
    """Prints output in one language, as tables or as JSON."""

    def __init__(self, asked: Namespace) -> None:
        self._wording, self._language, self._as_json = Wording.load(), asked.lang, asked.json

    def say(self, key: str, **facts: object) -> str:
        return self._wording.say(self._language, f"client.{key}", **facts)

    def term(self, vocabulary: str, code: str) -> str:
        return self._wording.term(self._language, vocabulary, code)

    def time(self, moment: str | None) -> str:
        return self.say("time", at=moment) if moment else ""

    def refusal(self, code: str, facts: Mapping[str, str]) -> str:
        """Return the message for a refusal that the service recorded earlier."""
        return self._wording.say(self._language, f"error.{code}", **facts)

    def signature(self, signature: Mapping[str, Any]) -> str:
        """Name the signer of a decision and whoever entered the signature."""
        say, language = self._wording.say, self._language
        signed = say(language, "cause.signed", **signature)
        return say(language, f"signature.{signature['status']}", signed=signed, **signature)

    def tell(self, sentence: str) -> None:
        sys.stderr.writelines(f"{printable(line)}\n" for line in sentence.splitlines())

    def progress(self, sentence: str) -> None:
        """Overwrite the progress line, if standard error is a terminal."""
        if sys.stderr.isatty():
            sys.stderr.write(f"\r\033[K{printable(sentence)}")
            sys.stderr.flush()

    def show(self, found: Sequence[Any], *columns: str, rows: Iterable[Sequence[str]]) -> None:
        """Print the results as JSON, or as a table with these columns."""
        self.progress("")
        if self._as_json:
            sys.stdout.write(json.dumps(found, ensure_ascii=False, indent=2) + "\n")
            return
        table = [[self.say(f"column.{one}") for one in columns], *map(list, rows)]
        if len(table) == 1:
            self.tell(self.say("nothing"))
            return
        widths = [max(map(len, column)) for column in zip(*table, strict=True)]
        for row in table:
            cells = (cell.ljust(width) for cell, width in zip(row, widths, strict=True))
            sys.stdout.write(printable("  ".join(cells).rstrip()) + "\n")


def printable(text: str) -> str:
    """Replace control characters, so that untrusted text cannot control the terminal."""
    return "".join(char if char.isprintable() else "\N{REPLACEMENT CHARACTER}" for char in text)
