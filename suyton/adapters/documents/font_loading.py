"""Selects the fonts for papers.

Decree 30/2020/NĐ-CP requires Times New Roman, which may not be redistributed. It is used if
installed; otherwise the bundled Liberation Serif, which has the same metrics (SIL Open Font
License, ``fonts/LICENSE.txt``). An installed Liberation Serif is ignored on purpose: releases
before 2 lack Vietnamese glyphs, and Debian 12 still installs one of those.
"""

from collections.abc import Sequence
from pathlib import Path

import typst

TIMES = "Times New Roman"
BUNDLED_FONTS_DIR = Path(__file__).with_name("fonts")


def load_fonts(extra_dirs: Sequence[Path] = (), *, system_fonts: bool = True) -> typst.Fonts:
    """Load the bundled fonts, those in ``extra_dirs``, and Times New Roman if installed."""
    dirs = [BUNDLED_FONTS_DIR, *extra_dirs]
    if system_fonts:
        installed_fonts = typst.Fonts(include_embedded_fonts=False).fonts()
        times_paths = (Path(font.path) for font in installed_fonts if font.family == TIMES and font.path)
        dirs += sorted({path.parent for path in times_paths})
    return typst.Fonts(include_system_fonts=False, font_paths=dirs)
