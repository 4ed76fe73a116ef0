"""The paths by name, which is also that of their recorded histories."""

from collections.abc import Awaitable, Callable
from importlib import import_module
from inspect import iscoroutinefunction, signature
from pkgutil import iter_modules

from tests import paths
from tests.support.office import Office

Path = Callable[[Office], Awaitable[None]]

_EVERY: dict[str, Path] = {
    name.replace("_", "-"): path
    for file in iter_modules(paths.__path__, "tests.paths.")
    for name, path in vars(import_module(file.name)).items()
    if iscoroutinefunction(path) and not name.startswith("_")
    if list(signature(path).parameters) == ["office"] and signature(path).return_annotation is None
}
PATHS_OVER_TIME = {name: path for name, path in _EVERY.items() if hasattr(path, "is_over_time")}
PATHS = {name: path for name, path in _EVERY.items() if name not in PATHS_OVER_TIME}
