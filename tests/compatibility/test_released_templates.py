"""A province's copy of one released template goes on working among today's built-in ones."""

import pytest

from suyton.adapters.documents.template_overrides import BUILT_IN_TEMPLATES_DIR
from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.domain.errors import TemplateFailed
from tests.compatibility.released_code import RELEASES, check_out_release, mark_all_but_latest
from tests.papers.before_decision import EARLIER
from tests.papers.decision_contents import DRAWN
from tests.papers.samples import SIGNED_AT

pytestmark = pytest.mark.slow

SAMPLES = [*DRAWN.values(), *EARLIER.values()]


def list_failures(template, province_dir):
    """Render the samples that may use this template, with it as the province's only file."""
    province_dir.mkdir()
    (province_dir / template.name).write_bytes(template.read_bytes())
    renderer = TypstRenderer(province_dir, system_fonts=False)

    own_samples = [(kind, content) for kind, content in SAMPLES if kind.value == template.stem]
    failures = []
    for kind, content in own_samples or SAMPLES:
        try:
            renderer.render(kind, content, SIGNED_AT)
        except TemplateFailed as error:
            failures.append(f"{template.name} stops {kind.value}: {error}")
    return failures


@pytest.mark.parametrize("version", mark_all_but_latest(RELEASES))
def test_each_released_template_works_alone(version, tmp_path):
    templates = sorted(check_out_release(version, tmp_path).rglob("templates/*.typ"))
    assert templates

    failures = []
    for template in templates:
        if template.read_bytes() != (BUILT_IN_TEMPLATES_DIR / template.name).read_bytes():
            failures += list_failures(template, tmp_path / template.stem)
    assert not failures, "\n".join(failures)
