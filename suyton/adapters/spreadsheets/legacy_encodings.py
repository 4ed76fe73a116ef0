"""Decodes text typed in legacy Vietnamese fonts: ``NguyÔn`` in .VnTime is ``Nguyễn``."""

import math
import re
import unicodedata
from collections import Counter
from dataclasses import replace
from functools import lru_cache

from charset_normalizer import from_bytes

from suyton.adapters.spreadsheets.cells import FileUnusable, Row

_SAMPLE_BYTES = 50_000

_TCVN3 = str.maketrans(
    "µ¸¶·¹¨»¾¼½Æ©ÇÊÈÉË®ÌÐÎÏÑªÒÕÓÔÖ×ÝØÜÞßãáâä«åèæçé¬êíëìîïóñòô\xadõøö÷ùúýûüþ¡¢§£¤¥¦",
    "àáảãạăằắẳẵặâầấẩẫậđèéẻẽẹêềếểễệìíỉĩịòóỏõọôồốổỗộơờớởỡợùúủũụưừứửữựỳýỷỹỵĂÂĐÊÔƠƯ",
)
"""TCVN 5712:1993, used by fonts named ``.Vn…``. Those that end in H have only capitals."""

_GRAVE, _ACUTE, _HOOK, _TILDE, _DOT, _BREVE, _CIRCUMFLEX = map(chr, (768, 769, 777, 771, 803, 774, 770))
_VNI_MARKS = {
    "ø": _GRAVE,
    "ù": _ACUTE,
    "û": _HOOK,
    "õ": _TILDE,
    "ï": _DOT,
    "ê": _BREVE,
    "è": _BREVE + _GRAVE,
    "é": _BREVE + _ACUTE,
    "ú": _BREVE + _HOOK,
    "ü": _BREVE + _TILDE,
    "ë": _BREVE + _DOT,
    "â": _CIRCUMFLEX,
    "à": _CIRCUMFLEX + _GRAVE,
    "á": _CIRCUMFLEX + _ACUTE,
    "å": _CIRCUMFLEX + _HOOK,
    "ã": _CIRCUMFLEX + _TILDE,
    "ä": _CIRCUMFLEX + _DOT,
}
"""Characters that fonts named ``VNI-…`` display as diacritics on the preceding letter."""
_VNI = str.maketrans("ñÑæóòÆÓÒîÎôÔöÖ", "đĐỉĩịỈĨỊỵỴơƠưƯ")
_VNI_MARKED = re.compile(f"([aeouyôöAEOUYÔÖ])([{''.join(_VNI_MARKS)}])", re.IGNORECASE)

_UNICODE_ONLY = re.compile("[ăĂđĐĩĨũŨơƠưƯẠ-ỹ\u0300-\u0323]")
"""Vietnamese letters that no text in a legacy font contains."""
_WORD = re.compile(r"[A-Za-z\xa1-\u024f\u0300-\u0323Ạ-ỹ]{2,}")
_TONE = re.compile(f"[{_GRAVE}{_ACUTE}{_HOOK}{_TILDE}{_DOT}]")
_SYLLABLE = re.compile(
    "(ngh?|[cgknpt]h|tr|gi|qu|[bcdđghklmnprstvx])?"
    "(([aăâeêioôơuư]|iê|yê|o[aăeo]|u[âêôy]|uyê|ươ)(ng|nh|ch|[cmnpt])?"
    "|y|ynh|a[iouy]|â[uy]|eo|êu|i[au]|[iy]êu|o(i|a[ioy]|eo)|[ôơ]i"
    "|u([aiơ]|ây|ôi|y[au])|ư([aiu]|ơ[iu]))"
)
"""The spelling of a Vietnamese syllable, without its tone."""


def decode_legacy_font(text: str, font: str) -> str:
    """Convert text to the Unicode characters that this font displays for it."""
    if _UNICODE_ONLY.search(text):  # pasted into a cell that kept its old font
        return text
    if font.startswith(".Vn"):
        decoded_text = text.translate(_TCVN3)
        is_capitals_font = font.endswith("H")
        return decoded_text.upper() if is_capitals_font else decoded_text
    if font.upper().startswith("VNI"):
        text_with_marks = _VNI_MARKED.sub(lambda match: match[1] + _VNI_MARKS[match[2].lower()], text)
        return unicodedata.normalize("NFC", text_with_marks.translate(_VNI))
    return text


def guess_legacy_font(text: str) -> str:
    """Return the legacy font whose decoding gives the most Vietnamese syllables, or "" if none improves the text."""
    if text.isascii() or _UNICODE_ONLY.search(text):
        return ""
    if all(word.isascii() or _is_vietnamese_syllable(word) for word in _WORD.findall(text)):
        return ""
    return max(("", ".Vn", "VNI"), key=lambda font: count_valid_accented_syllables(decode_legacy_font(text, font)))


def decode_guessed_legacy_font(text: str) -> str:
    """Decode a text that has lost the name of its legacy font."""
    return decode_legacy_font(text, guess_legacy_font(text))


def decode_text_file(content: bytes) -> str:
    """Decode UTF-8, UTF-16, the Vietnamese Windows code page, or a legacy font's bytes; raise FileUnusable."""
    # The library rates lists of names and symbols as noise, so its rating neither drops an encoding nor chooses one.
    matches = from_bytes(content, cp_isolation=["utf_8", "utf_16", "cp1258"], threshold=math.inf)
    if not matches:
        raise FileUnusable("no_workbook")
    match = min(matches, key=lambda match: match.encoding == "cp1258")
    if match.encoding == "cp1258" and _is_in_legacy_font(content[:_SAMPLE_BYTES]):
        return content.decode("cp1252")  # `decode_guessed_legacy_font` converts it
    return str(match)


def _is_in_legacy_font(content: bytes) -> bool:
    legacy_text = decode_guessed_legacy_font(content.decode("latin-1"))
    return count_valid_accented_syllables(legacy_text) > count_valid_accented_syllables(content.decode("cp1258"))


def decode_legacy_rows(rows: dict[int, Row]) -> dict[int, Row]:
    """Decode cells typed in a legacy font whose name is lost; ambiguous texts follow the other cells' font."""
    texts: set[str] = set()
    for row in rows.values():
        texts.update(cell.text for cell in row.values())
    fonts_by_text = {text: font for text in texts if (font := guess_legacy_font(text))}
    if not fonts_by_text:
        return rows

    [(usual_font, usual_font_count)] = Counter(fonts_by_text.values()).most_common(1)
    is_legacy_sheet = usual_font_count > 1 and not any(map(_UNICODE_ONLY.search, texts))
    if is_legacy_sheet:
        for text in texts:
            best_reading = decode_legacy_font(text, fonts_by_text.get(text, ""))
            usual_reading = decode_legacy_font(text, usual_font)
            if count_valid_accented_syllables(usual_reading) >= count_valid_accented_syllables(best_reading):
                fonts_by_text[text] = usual_font

    decoded_rows = {}
    for row_number, row in rows.items():
        decoded_rows[row_number] = {
            column: replace(cell, text=decode_legacy_font(cell.text, fonts_by_text.get(cell.text, "")))
            for column, cell in row.items()
        }
    return decoded_rows


def count_valid_accented_syllables(text: str) -> int:
    """Count the words with accents that are Vietnamese syllables."""
    return sum(_is_vietnamese_syllable(word) for word in _WORD.findall(text) if not word.isascii())


@lru_cache(maxsize=4096)
def _is_vietnamese_syllable(word: str) -> bool:
    toneless_word, tone_count = _TONE.subn("", unicodedata.normalize("NFD", word.lower()))
    is_cased = word.isupper() or word[1:].islower()
    return is_cased and tone_count < 2 and bool(_SYLLABLE.fullmatch(unicodedata.normalize("NFC", toneless_word)))
