"""A copy of the rule files that come along, for a test to change and to read."""

from dataclasses import dataclass
from pathlib import Path

import pytest

from suyton.adapters.rules import DataFileFault, RulePacks


@dataclass(frozen=True)
class RuleFiles:
    home: Path

    def change(self, file: str, old: str, new: str) -> None:
        """Where it stands first; it must stand there."""
        path = self.home / file
        text = path.read_text("utf-8")
        assert old in text
        path.write_text(text.replace(old, new, 1), "utf-8")

    def append(self, file: str, text: str) -> None:
        with (self.home / file).open("a", encoding="utf-8") as there:
            there.write(text)

    def load(self, overlay: str = "bac-kan") -> RulePacks:
        return RulePacks.load(self.home, overlay)

    def refusal(self, overlay: str = "bac-kan") -> DataFileFault:
        """Why they cannot be read as they are."""
        with pytest.raises(DataFileFault) as refusal:
            self.load(overlay)
        return refusal.value

    def refusal_after(self, file: str, old: str, new: str) -> DataFileFault:
        self.change(file, old, new)
        return self.refusal()
