"""Tell whether a folder in a container of our image is one of the host."""

import os
import re
from pathlib import Path

from suyton.process import CannotStart

MOUNT_TABLE = Path("/proc/self/mounts")
OWN_MOUNTS_VARIABLE = "CONTAINER_OWN_MOUNTS"
"""Our Dockerfile lists in this variable the mount points that are deleted with the container or with the service."""


def check_folder_outlives_container(folder: Path) -> None:
    """Raise CannotStart if files in ``folder`` would not reach the host. Outside our image, every folder passes."""
    container_mounts = [Path(mount) for mount in os.environ.get(OWN_MOUNTS_VARIABLE, "").split()]
    if not container_mounts:
        return

    path = folder.resolve()
    file_systems_by_mount_point = _read_file_systems()
    mount_point = next(ancestor for ancestor in (path, *path.parents) if ancestor in file_systems_by_mount_point)
    if mount_point in container_mounts or file_systems_by_mount_point[mount_point] == "tmpfs":
        raise CannotStart(cause="folder_in_container", folder=path)


def _read_file_systems() -> dict[Path, str]:
    """Return each mount point's type. `Path.is_mount` would miss a host folder on the same disk as the container."""
    rows = (line.split() for line in MOUNT_TABLE.read_bytes().splitlines())
    return {Path(_unescape(point)): kind.decode() for _, point, kind, *_ in rows}


def _unescape(field: bytes) -> str:
    return os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda octal: bytes([int(octal[1], 8)]), field))
