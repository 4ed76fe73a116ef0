"""Recognition of the reasons that the service itself wrote, so that they can be translated.

Cases store their reasons as Vietnamese text, because the audit log's hashes cover that text.
Reasons that a workflow wrote, or that explain a choice of rules, are matched against their
templates and translated under the wording key `retold`. Text that people wrote is left unchanged.
"""

import re
import string
from collections.abc import Mapping
from datetime import datetime

from suyton.domain.nomination.outcomes.reasons import STORED_REASONS
from suyton.domain.rules import pack_choice_reasons

_PLACEHOLDER_PATTERNS = {"": "(?P<{}>.*)", "pack": r"(?P<{}>[\w-]+)\S*", "day": r"(?P<{}>\d\d/\d\d/\d{{4}})"}
"""The pattern of each kind of placeholder; of an edition, only the pack is captured."""


def _compile_template_to_regex(text: str) -> re.Pattern[str]:
    parts = (
        re.escape(before) + (_PLACEHOLDER_PATTERNS.get(name, _PLACEHOLDER_PATTERNS[""]).format(name) if name else "")
        for before, name, _, _ in string.Formatter().parse(text)
    )
    return re.compile("".join(parts), re.DOTALL)


_REASON_PATTERNS = {
    code: _compile_template_to_regex(text)
    for code, text in {**STORED_REASONS, **pack_choice_reasons.STORED_REASONS}.items()
}


def parse_system_written_reason(text: str) -> tuple[str, Mapping[str, str]] | None:
    """Return the code and facts of a text that the service wrote; None for any other text."""
    for code, pattern in _REASON_PATTERNS.items():
        if match := pattern.fullmatch(text):
            params = match.groupdict()
            if "day" in params:
                params["day"] = datetime.strptime(params["day"], "%d/%m/%Y").date().isoformat()  # noqa: DTZ007 (a day, no moment)
            return code, params
    return None
