"""Find the Temporal CLI, which contains the dev server, or download it once."""

import asyncio
import importlib.util
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Coroutine, Iterator
from pathlib import Path

from temporalio.runtime import Runtime, TelemetryConfig
from temporalio.testing import WorkflowEnvironment

from suyton.process import CannotStart, detect_console_language
from suyton.wording import Wording

VERSION = "1.7.0"
"""The Temporal CLI version to download; its server's minor version matches docker-compose.yml."""

CHANNEL = "conda-forge"
PACKAGE = f"temporalio-cli=={VERSION}"

Download = Callable[[Path], Coroutine[None, None, Path]]
"""Downloads the CLI into an empty folder, and returns its path."""


def find_or_download_temporal_cli() -> Path:
    """Find the CLI next to the interpreter or on PATH, or else download it. Raises CannotStart."""
    local_path = Path(sys.executable).with_name("temporal")
    search_path = os.pathsep.join((str(local_path.parent), os.environ.get("PATH", "")))
    executable = shutil.which("temporal", path=search_path)
    return Path(executable) if executable else _download_from_first_working_source(local_path)


def _download_from_first_working_source(target: Path) -> Path:
    wording = Wording.load()
    language = detect_console_language(os.environ)
    failures = []
    for source, download in _list_sources():
        sys.stderr.write(wording.format_message(language, "console.fetching_temporal", source=source) + "\n")
        try:
            with tempfile.TemporaryDirectory(dir=target.parent) as folder:
                return asyncio.run(download(Path(folder))).replace(target)
        except Exception as error:  # py-rattler's errors have no other common base class
            first_line = str(error).strip().partition("\n")[0]
            failures.append(f"{source}: {first_line}")
    raise CannotStart(cause="no_engine", version=VERSION, fault="; ".join(failures))


def _list_sources() -> Iterator[tuple[str, Download]]:
    if importlib.util.find_spec("rattler"):  # from the extra `serve`
        yield CHANNEL, _download_with_rattler
    if shutil.which("micromamba"):  # it may be configured with a mirror
        yield f"{CHANNEL} (micromamba)", _download_with_micromamba
    yield "Temporal Technologies", _download_with_sdk


async def _download_with_rattler(folder: Path) -> Path:
    import rattler

    # The caches are deleted with the folder, or the program would take its disk space twice.
    gateway = rattler.Gateway(cache_dir=folder / "index")
    records = await rattler.solve([CHANNEL], [PACKAGE], gateway, virtual_packages=rattler.VirtualPackage.detect())
    await rattler.install(records, folder / "conda", cache_dir=folder / "packages", show_progress=sys.stderr.isatty())
    return folder / "conda/bin/temporal"


async def _download_with_micromamba(folder: Path) -> Path:
    command = ("micromamba", "create", "-y", "-q", "-p", str(folder / "conda"), "-c", CHANNEL, PACKAGE)
    process = await asyncio.to_thread(subprocess.run, command, capture_output=True, text=True)
    if process.returncode:
        raise RuntimeError(process.stderr)
    return folder / "conda/bin/temporal"


async def _download_with_sdk(folder: Path) -> Path:
    """Start and stop a dev server, since the SDK downloads the CLI only for that."""
    async with await WorkflowEnvironment.start_local(
        dev_server_download_version=f"v{VERSION}",
        download_dest_dir=str(folder),
        runtime=Runtime(telemetry=TelemetryConfig(logging=None)),  # or it logs each failed attempt
    ):
        return folder / f"temporal-v{VERSION}"


if __name__ == "__main__":  # `make` runs this on install, to download the CLI early
    try:
        find_or_download_temporal_cli()
    except CannotStart as error:
        sys.exit(error.format_message(detect_console_language(os.environ)))
