"""``make faults``: simulated users work while faults are injected, the database fails over, and a checker runs.

Usage: ``python -m tests.faults SEED MINUTES [FOLDER]``

The same seed gives the same faults. Plan, journal, logs and, if anything was found, a database dump are left in FOLDER
(``var/faults``). Exits with status 1 if an act was lost or done twice, a number given twice or left out, a ballot
miscounted, an audit hash or a paper broken, a case stuck, an invariant violated, or an API or worker process ended by itself.
"""

import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from suyton.process import flush_and_exit
from tests.factories.workload import Workload
from tests.faults import checker, failover
from tests.faults.machinery import DISK, ServiceUnderFaults, service_under_faults
from tests.faults.people import CREWS, Crowd, Doors
from tests.faults.plan import SERVICE, Fault, plan

MEMORY = "/dev/shm"
DISK_SIZE = "1g"
BLOCS_A_MINUTE = 8
"""More than two cores bring to their end."""


def begin_apart() -> None:
    """Begin again as the first process of a space of its own, where shared memory is a small disk.

    All of it ends with that process. Where the system does not allow it, no disk is ever full.
    """
    by_anyone = [] if os.geteuid() == 0 else ["--user", "--map-current-user", "--keep-caps"]
    apart = ["unshare", *by_anyone, "--mount", "--pid", "--mount-proc", "--kill-child"]
    mount = f'mount -t tmpfs -o size={DISK_SIZE},mode=1777 faults {MEMORY} && exec "$@"'
    enter = [*apart, "sh", "-c", mount, "sh"]
    if shutil.which("unshare") and is_done([*enter, "true"]):
        again = [sys.executable, "-m", "tests.faults", *sys.argv[1:]]
        os.execvpe(enter[0], [*enter, *again], os.environ | {DISK: MEMORY, "TMPDIR": MEMORY})
    print("No disk of its own can be had here: it is never full.")


def is_done(command: list[str]) -> bool:
    return subprocess.run(command, capture_output=True).returncode == 0


def strike(service: ServiceUnderFaults, faults: tuple[Fault, ...], seconds: float) -> None:
    """Carry out the plan; whatever ends by itself is started again, as it is in production."""
    events = sorted(
        [(fault.at, 1, fault) for fault in faults] + [(fault.at + fault.seconds, 0, fault) for fault in faults],
        key=lambda event: event[:2],
    )
    start = time.monotonic()
    for at, begins, fault in events:
        keep_up_until(service, start + at)
        if begins:
            print(fault, flush=True)
        (service.begin if begins else service.end)(fault)
        if fault.kind == "restore":  # the plan waits for the operator
            start = time.monotonic() - at
    keep_up_until(service, start + seconds)


def keep_up_until(service: ServiceUnderFaults, deadline: float) -> None:
    while (left := deadline - time.monotonic()) > 0:
        service.keep_up()
        time.sleep(min(left, 0.5))


def run(seed: int, minutes: float, folder: Path) -> int:
    """One run; the exit status."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    faults = plan(seed, minutes)
    (folder / "plan.txt").write_text("".join(f"{fault}\n" for fault in faults), "utf-8")
    blocs = CREWS + int(minutes * BLOCS_A_MINUTE)
    shape = Workload(blocs=blocs + failover.BLOCS, units=3, members=3)
    journal = folder / "journal.jsonl"
    print(f"Seed {seed}, {minutes:g} minutes, {len(faults)} faults; all is kept in {folder}.")
    with service_under_faults(shape, folder) as service:
        with Doors(service.doors, journal, seed) as site:
            crowd = Crowd(site, shape, blocs)
            crowd.go_to_work()
            strike(service, faults, minutes * 60)
            print("All is well again; everyone finishes what they began.", flush=True)
            crowd.go_home()
            print("The database fails over to an older copy.", flush=True)
            failover.fail_over(service, site, crowd, lost_bloc=blocs, other_bloc=blocs + 1)
        print(f"Ended by itself and started again: {dict(service.ended) or 'nothing'}", flush=True)
        checker_args = (checker.__file__, journal, service.database_url, service.folder)
        status = subprocess.run([sys.executable, *map(str, checker_args)]).returncode
        for command in (("verify",), ("verify", "invariants", "--at-once")):
            verified = service.run(*command)
            print(verified.stdout, verified.stderr)
            status = status or verified.returncode
        # PostgreSQL and Temporal may end on a full disk; our own processes must wait.
        status = status or int(any(name in SERVICE for name in service.ended))
        if status:
            service.leave(folder)
    return status


def main() -> None:
    if DISK not in os.environ:
        begin_apart()
    seed = int(sys.argv[1])
    minutes = float(sys.argv[2])
    folder = Path(*sys.argv[3:] or ["var/faults"]).resolve()
    status = run(seed, minutes, folder)
    sys.stdout.flush()
    flush_and_exit(status)


if __name__ == "__main__":
    main()
