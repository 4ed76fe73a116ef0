"""A province's copies of the last release's templates keep working."""

import shutil

import pytest

from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.cli.template_check import check_templates_folder
from suyton.domain.documents import DocumentKind
from tests.compatibility.released_code import LAST_RELEASE, check_out_release
from tests.papers.before_decision import EARLIER
from tests.papers.decision_contents import DRAWN
from tests.papers.samples import SIGNED_AT

pytestmark = pytest.mark.slow

KIND_TEMPLATES = {f"{kind.value}.typ" for kind in DocumentKind}


@pytest.fixture(scope="module")
def released_package(tmp_path_factory):
    return check_out_release(LAST_RELEASE, tmp_path_factory.mktemp("release")) / "suyton"


@pytest.mark.parametrize("copies_shared_templates", [False, True])
def test_the_released_templates_render_among_the_built_in_ones(released_package, tmp_path, copies_shared_templates):
    """Copy either the templates of the documents, or those that they import, so that each half meets today's other."""
    templates = list(released_package.glob("adapters/documents/templates/*.typ"))
    assert {template.name for template in templates} > {"decision.typ", "decree30.typ"}
    for template in templates:
        if (template.name not in KIND_TEMPLATES) == copies_shared_templates:
            shutil.copy(template, tmp_path)
    renderer = TypstRenderer(tmp_path, system_fonts=False)

    samples = [*DRAWN.values(), *EARLIER.values()]
    assert {kind for kind, _ in samples} == set(DocumentKind)
    for kind, content in samples:
        assert renderer.render(kind, content, SIGNED_AT).pdf.startswith(b"%PDF")


def test_a_copy_of_all_released_templates_and_office_files_passes_the_upgrade(released_package, tmp_path):
    shutil.copytree(released_package / "adapters/documents/templates", tmp_path, dirs_exist_ok=True)
    shutil.copytree(released_package / "papers/offices", tmp_path / "offices")
    for template in released_package.glob("adapters/documents/drafts/*.docx"):
        shutil.copy(template, tmp_path)
    assert {file.suffix for file in tmp_path.rglob("*")} > {".typ", ".docx", ".toml"}

    check_templates_folder(tmp_path)
