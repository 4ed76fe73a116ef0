"""Decodes text typed in legacy Vietnamese fonts: ``NguyÔn`` in .VnTime is ``Nguyễn``."""

import re
import unicodedata

_TCVN3 = str.maketrans(
    "µ¸¶·¹¨»¾¼½Æ©ÇÊÈÉË®ÌÐÎÏÑªÒÕÓÔÖ×ÝØÜÞßãáâä«åèæçé¬êíëìîïóñòô\xadõøö÷ùúýûüþ¡¢§£¤¥¦",
    "àáảãạăằắẳẵặâầấẩẫậđèéẻẽẹêềếểễệìíỉĩịòóỏõọôồốổỗộơờớởỡợùúủũụưừứửữựỳýỷỹỵĂÂĐÊÔƠƯ",
)
"""TCVN 5712:1993, used by fonts named ``.Vn…``. Those that end in H have only capitals."""
_IS_TCVN3 = re.compile("[a-z][ÆÇÈÉÊËÌÎÏÑÒÓÔÕÖ×ØÜÝÞ]|[A-Za-z][µ¸¶·¹¨»¾¼½ª«¬]")
"""A symbol or accented capital inside a word, which suggests TCVN3."""

_GRAVE, _ACUTE, _HOOK, _TILDE, _DOT, _BREVE, _ROOF = map(chr, (768, 769, 777, 771, 803, 774, 770))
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
    "â": _ROOF,
    "à": _ROOF + _GRAVE,
    "á": _ROOF + _ACUTE,
    "å": _ROOF + _HOOK,
    "ã": _ROOF + _TILDE,
    "ä": _ROOF + _DOT,
}
"""Characters that fonts named ``VNI-…`` display as diacritics on the preceding letter."""
_VNI = str.maketrans("ñÑæóòÆÓÒîÎôÔöÖ", "đĐỉĩịỈĨỊỵỴơƠưƯ")
_VNI_MARKED = re.compile(f"([aeouyôöAEOUYÔÖ])([{''.join(_VNI_MARKS)}])", re.IGNORECASE)


def decode_legacy_font(text: str, font: str) -> str:
    """Convert text to the Unicode characters that this font displays for it."""
    if font.startswith(".Vn"):
        read = text.translate(_TCVN3)
        return read.upper() if font.endswith("H") else read
    if font.upper().startswith("VNI"):
        marked = _VNI_MARKED.sub(lambda one: one[1] + _VNI_MARKS[one[2].lower()], text)
        return unicodedata.normalize("NFC", marked.translate(_VNI))
    return text


def guess_legacy_encoding(text: str) -> str:
    """Decode text that looks like TCVN3, for files that have lost the font's name."""
    return decode_legacy_font(text, ".Vn" if len(_IS_TCVN3.findall(text)) > 1 else "")
