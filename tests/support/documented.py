"""What a page of the documentation tells its readers to type."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]


def read_code_blocks(page: str, heading: str) -> dict[str, str]:
    """The blocks of code under a heading of a Markdown file, up to the next one, by their language."""
    text = (ROOT / page).read_text("utf-8")
    # Every other part is code, in which a line may begin with # too.
    parts = re.split(r"^```(\w*)\n(.*?)^```$", text, flags=re.MULTILINE | re.DOTALL)
    code_by_language = {}
    under = ""
    for prose, language, code in zip(parts[::3], parts[1::3], parts[2::3], strict=False):
        under = [under, *re.findall(r"^#+ (.+)$", prose, re.MULTILINE)][-1]
        if under == heading:
            code_by_language[language] = code
    assert code_by_language, f"{page} has no code under “{heading}”"
    return code_by_language
