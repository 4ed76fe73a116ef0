"""A missing or invalid office file is reported when a paper is prepared."""

from dataclasses import replace

import pytest

from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.wiring import build_decision_pdf_adapters
from suyton.domain.errors import TemplateFailed
from tests.environments.province import load_rule_packs
from tests.environments.service import build_test_settings
from tests.papers.samples import GRANT, SIGNED_AT


def test_a_paper_of_a_province_without_an_office_is_refused_and_not_tried_for_ever(tmp_path):
    """Any other error of an activity would be retried, and the signer wait without a word."""
    settings = replace(build_test_settings(tmp_path), templates_dir=tmp_path)
    papers = build_decision_pdf_adapters(settings, FolderStore(tmp_path, 1)).papers
    with pytest.raises(TemplateFailed) as refusal:
        papers.prepare(
            replace(GRANT, province_id="nowhere"), load_rule_packs().select_rulebook_for_year(2023), None, SIGNED_AT
        )
    assert refusal.value.facts["template"] == "offices/nowhere.toml"
