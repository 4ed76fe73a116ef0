"""Cleans user-entered text for printing."""

import unicodedata

ALLOWED_CONTROL_CHARS = "\n\t"


def clean_for_printing(content: object) -> object:
    """Normalize all text in the content to NFC, so that a search in the PDF finds it.

    Invisible characters (Unicode category C: control, bidirectional and private-use characters) are
    dropped, except newlines and tabs. Archives reject them, and some could disguise a name.
    """
    if isinstance(content, str):
        visible_chars = (
            char for char in content if char in ALLOWED_CONTROL_CHARS or unicodedata.category(char)[0] != "C"
        )
        return unicodedata.normalize("NFC", "".join(visible_chars))
    if isinstance(content, dict):
        return {name: clean_for_printing(value) for name, value in content.items()}
    if isinstance(content, list | tuple):
        return [clean_for_printing(value) for value in content]
    return content
