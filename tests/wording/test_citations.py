"""Every source in the rule packs is cited in the reader's language."""

import re

import pytest

from suyton.adapters.rules import RulePacks
from suyton.wording import Wording

WORDING = Wording.load()
NAMES = re.compile(r"\b(?:Bắc Kạn|Bắc Ninh|Hà Nội|Hải Dương|Ninh Thuận|Sơn Hà|Suy Tôn)\b|\S*\d/[A-ZĐ]\S*")
"""Provinces, the service, and symbols of documents such as ``98/2023/NĐ-CP``."""
VIETNAMESE = re.compile(r"[àáâãèéêìíòóôõùúýăđĩũơư\u1ea0-\u1ef9]", re.IGNORECASE)


@pytest.mark.parametrize("province", ["bac-kan", "son-ha"])
def test_every_source_is_cited_in_english(province):
    editions = RulePacks.load(overlay=province).list_editions()
    sources = {provision.source for edition in editions for provision in edition.provisions}
    citations = {WORDING.translate_citation("en", source) for source in sources}
    assert not [citation for citation in citations if VIETNAMESE.search(NAMES.sub("", citation))]


@pytest.mark.parametrize(
    ("source", "vietnamese", "english"),
    [
        (
            "Nghị định 98/2023/NĐ-CP Điều 32 khoản 2",
            "Nghị định 98/2023/NĐ-CP Điều 32 khoản 2",
            "Decree 98/2023/NĐ-CP, Article 32, clause 2",
        ),
        (
            "Theo mẫu 86/2025/QĐ-UBND tỉnh Bắc Ninh Điều 5; quy chế của Bắc Kạn chưa đọc",
            "Tham khảo Quyết định 86/2025/QĐ-UBND tỉnh Bắc Ninh Điều 5; chưa đối chiếu quy chế của Bắc Kạn",
            "Based on Decision 86/2025/QĐ-UBND of Bắc Ninh, Article 5; not checked against the rules of Bắc Kạn",
        ),
    ],
)
def test_a_source_is_translated_phrase_by_phrase(source, vietnamese, english):
    assert WORDING.translate_citation("vi", source) == vietnamese
    assert WORDING.translate_citation("en", source) == english
