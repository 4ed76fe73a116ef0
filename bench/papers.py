"""Time and memory of rendering a decision, by its number of recipients."""

import subprocess
import sys
import time
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path
from statistics import median

from bench.measuring import PYTHON
from suyton.adapters.documents.offices import read_office_file
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.rules import RulePacks
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.procedure import DecisionStage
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
    first = {size: _time_rendering(TypstRenderer(system_fonts=False), size, 0)[0] for size in SIZES}
    renderer = TypstRenderer(system_fonts=False)
    later = {size: [_time_rendering(renderer, size, nth) for nth in range(1, ROUNDS + 1)] for size in SIZES}
    ms = {size: median(took for took, _ in rounds) for size, rounds in later.items()}
    print(f"{PYTHON}; {ROUNDS} rounds, each with other names\n")
    print(f"{'recipients':>10} {'first ms':>10} {'median ms':>10} {'kB':>8} {'to one':>8}")
    for size in SIZES:
        kb = later[size][0][1] / 1000
        to_one = ms[size] / ms[SIZES[0]]
        print(f"{size:>10} {first[size]:>10.1f} {ms[size]:>10.1f} {kb:>8.0f} {to_one:>8.1f}")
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
    before = peak_mb()
    renderer = TypstRenderer(system_fonts=False)
    first_ms, _ = _time_rendering(renderer, AIM_RECIPIENTS, 0)
    one = peak_mb()
    for nth in range(1, papers):
        _time_rendering(renderer, AIM_RECIPIENTS, nth)
    print(first_ms, before, one, peak_mb())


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
    begun = time.perf_counter()
    pdf = renderer.render(kind, content, AT).pdf
    return (time.perf_counter() - begun) * 1000, len(pdf)


def decision_for(recipients: int, nth: int) -> Decision:
    """Build a decision that awards certificates to this many schools; ``nth`` varies their names."""
    named = tuple(
        Recipient(f"n-{one}", f"u-{one}", f"Trường Trung học cơ sở số {one} đợt {nth}") for one in range(recipients)
    )
    return replace(EMPTY, recipients=named)
