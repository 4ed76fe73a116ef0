"""Time and memory of rendering a decision, by its number of recipients."""

import subprocess
import sys
import time
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from statistics import median

from bench.measuring import PYTHON
from suyton.adapters.documents.letterheads import read_office_file
from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.adapters.rules import RulePacks
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, Recipient
from suyton.papers.decision import build_decision_content
from tests.factories.blanks import MERIT, blank_decision

SIZES = (1, 40, 400, 2_000)
AIM_RECIPIENTS = 400
AIM_MS = 1_000
AIM_MB = 200
ROUNDS = 9
MANY = 30
AT = datetime(2024, 1, 5, tzinfo=UTC)
OFFICE = read_office_file("bac-kan")
RULES = RulePacks.load().select_rulebook_for_year(2023)
TITLE = "Tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh năm 2023"
EMPTY = blank_decision("d-1", MERIT, TITLE, AT, stage=DecisionStage.IN_SIGNING)


def report() -> None:
    """Print the time of first and later renderings for each size.

    Then print the memory of a process that renders many papers of the target size, and the cost of
    each step of issuing a paper.
    """
    cost = render_in_subprocess(MANY)
    first_ms = {size: _time_rendering(TypstRenderer(system_fonts=False), size, nth=0)[0] for size in SIZES}

    renderer = TypstRenderer(system_fonts=False)
    median_ms = {}
    pdf_bytes = {}
    for size in SIZES:
        renderings = [_time_rendering(renderer, size, nth) for nth in range(1, ROUNDS + 1)]
        median_ms[size] = median(ms for ms, _ in renderings)
        _, pdf_bytes[size] = renderings[0]

    print(f"{PYTHON}; {ROUNDS} rounds, each with other names\n")
    print(f"{'recipients':>10} {'first ms':>10} {'median ms':>10} {'kB':>8} {'to one':>8}")
    for size in SIZES:
        kb = pdf_bytes[size] / 1000
        ratio_to_smallest = median_ms[size] / median_ms[SIZES[0]]
        print(f"{size:>10} {first_ms[size]:>10.1f} {median_ms[size]:>10.1f} {kb:>8.0f} {ratio_to_smallest:>8.1f}")
    print(
        f"\n{AIM_RECIPIENTS} recipients, first drawing of a process: {cost.first_ms:.0f} ms "
        f"of {AIM_MS}\npeak memory {cost.one_mb:.0f} MB of {AIM_MB}, after {MANY} such papers "
        f"{cost.many_mb:.0f} MB; before drawing {cost.before_mb:.0f} MB\n",
        flush=True,
    )

    # A separate process, so that its peak memory is that of these papers alone.
    subprocess.run([sys.executable, "-m", "bench.issued_paper"], check=True)


@dataclass(frozen=True)
class Cost:
    """Milliseconds of the first rendering, and peak memory before it, after it and after all."""

    first_ms: float
    before_mb: float
    one_mb: float
    many_mb: float


def render_in_subprocess(papers: int) -> Cost:
    """Render this many papers of the target size in a new process, and return the cost."""
    process = subprocess.run(
        [sys.executable, "-c", f"from bench.papers import print_cost; print_cost({papers})"],
        capture_output=True,
        check=True,
        text=True,
    )
    return Cost(*map(float, process.stdout.split()))


def print_cost(papers: int) -> None:
    """Render this many papers in this process, and print the fields of `Cost`."""
    peak_mb_before = peak_mb()
    renderer = TypstRenderer(system_fonts=False)
    first_ms, _ = _time_rendering(renderer, AIM_RECIPIENTS, 0)
    peak_mb_after_first = peak_mb()
    for nth in range(1, papers):
        _time_rendering(renderer, AIM_RECIPIENTS, nth)
    print(first_ms, peak_mb_before, peak_mb_after_first, peak_mb())


def peak_mb() -> float:
    """Return this process's peak memory from /proc; ``getrusage`` would include the parent's."""
    status = Path("/proc/self/status").read_text()
    return int(next(line for line in status.splitlines() if "VmHWM" in line).split()[1]) / 1000


def _time_rendering(renderer: TypstRenderer, recipients: int, nth: int) -> tuple[float, int]:
    """Render a decision, and return the milliseconds and the PDF's size in bytes.

    ``nth`` varies the content, so that nothing comes from a cache.
    """
    kind, content = build_decision_content(
        decision_for(recipients, nth), OFFICE, RULES, AT.date(), lookup_url=f"https://example.vn/{nth}"
    )
    started_at = time.perf_counter()
    pdf = renderer.render(kind, content, AT).pdf
    return (time.perf_counter() - started_at) * 1000, len(pdf)


def decision_for(recipients: int, nth: int) -> Decision:
    """Build a decision that awards certificates to this many schools; ``nth`` varies their names."""
    schools = tuple(
        Recipient(f"n-{number}", f"u-{number}", f"Trường Trung học cơ sở số {number} đợt {nth}")
        for number in range(recipients)
    )
    return replace(EMPTY, recipients=schools)
