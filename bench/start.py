"""What starting costs: the imports, compared with the libraries alone, and a restart of ``make run``."""

import os
import signal
import subprocess
import sys
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from statistics import median

import httpx

from bench.against import checked_out
from bench.measuring import MACHINE, row, seconds_of, temporary_home
from suyton.process import PROJECT_ROOT, find_free_port

RUNS = 3
LIBRARIES = "fastapi, sqlalchemy.orm, temporalio.client, jinja2"
IMPORT = "import {}, time; print(time.process_time(), open('/proc/self/statm').read().split()[1])"

Figures = dict[str, float]


def _measure_imports(checkout: Path) -> Figures:
    figures: Figures = {}
    for name, modules in {"libraries": LIBRARIES, "api.app": "api.app", "worker": "worker"}.items():
        output = subprocess.check_output([sys.executable, "-c", IMPORT.format(modules)], cwd=checkout)
        seconds, pages = map(float, output.split())
        figures[f"import {name}, processor s"] = seconds
        figures[f"import {name}, times the libraries"] = seconds / figures["import libraries, processor s"]
        figures[f"import {name}, MB"] = pages * os.sysconf("SC_PAGE_SIZE") / 1e6
    return figures


def _measure_start(checkout: Path, home: Path) -> Figures:
    port, begun = find_free_port(), time.perf_counter()
    command = [sys.executable, "-m", "suyton", "serve", "--var", str(home), "--port", str(port), "--no-story"]
    with (
        subprocess.Popen(command, cwd=checkout, stdout=subprocess.DEVNULL) as service,
        httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=60) as http,
    ):
        try:
            while service.poll() is None:
                with suppress(httpx.ConnectError):
                    http.get("/sign-in").raise_for_status()
                    ready = time.perf_counter() - begun
                    described = seconds_of(lambda: http.get("/api/v1/openapi.json").raise_for_status())
                    return {"restart until the first page, s": ready, "first OpenAPI document, s": described}
                time.sleep(0.1)
        finally:
            service.send_signal(signal.SIGINT)
    sys.exit(f"The service of {checkout} did not start.")


def report(*versions: str) -> None:
    """Print the medians for this checkout and these versions, which are measured in turn."""
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    with ExitStack() as stack:
        checkouts = [PROJECT_ROOT, *(stack.enter_context(checked_out(one)) for one in versions)]
        homes = [(one, stack.enter_context(temporary_home())) for one in checkouts]
        for checkout, home in homes:
            _measure_start(checkout, home)  # compiles the code, and sets up the demonstration
        runs = [[_measure_imports(one) | _measure_start(one, home) for one, home in homes] for _ in range(RUNS)]
    print(f"{MACHINE}\n\n{row('', 'this', *versions)}")
    for name in runs[0][0]:
        print(row(name, *(median(one[name] for one in own) for own in zip(*runs, strict=True)), digits=1))
