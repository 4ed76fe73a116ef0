"""Keep the released import paths of moved modules working.

External code uses these modules to start workflows, or to build the arguments of ``create_app`` and ``build_worker``. A
former path gives the same module object as the current one.
"""

import sys
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from types import ModuleType

MOVED_MODULES = {
    "activities.at_length": "activities.long_running",
    "suyton.client.commands": "suyton.cli.client",
    "suyton.documents": "suyton.adapters.documents",
    "suyton.domain.record.keeping": "suyton.domain.record.fact_acts",
    "suyton.payloads": "suyton.adapters.payloads",
    "suyton.persistence": "suyton.adapters.persistence",
    "suyton.portal": "suyton.adapters.portal",
    "suyton.ports.register": "suyton.ports.repositories",
    "suyton.rules": "suyton.adapters.rules",
    "suyton.webhooks": "suyton.adapters.webhooks",
    "suyton.post": "suyton.adapters.email",
    "suyton.sealing": "suyton.adapters.ballot_encryption",
    "workflows.addresses": "workflows.base.ids",
    "workflows.ballot": "workflows.base.ballot",
    "workflows.namespace": "workflows.schedules",
    "workflows.notices": "workflows.base.notices",
    "workflows.options": "workflows.base.options",
    "workflows.running_case": "workflows.base.running_case",
    "workflows.search_attributes": "workflows.base.search_attributes",
    "workflows.signals": "workflows.base.signals",
    "workflows.writing": "workflows.base.activity_calls",
}
"""Current paths by former path. A package stands for its modules too."""


def _find_current_path(name: str) -> str | None:
    for former, current in MOVED_MODULES.items():
        if f"{name}.".startswith(f"{former}."):
            return current + name.removeprefix(former)
    return None


class _MovedModules(MetaPathFinder, Loader):
    def find_spec(self, fullname: str, *_: object, **__: object) -> ModuleSpec | None:
        current = _find_current_path(fullname)
        if current is None or find_spec(current) is None:
            return None
        return ModuleSpec(fullname, self, loader_state=current)

    def exec_module(self, module: ModuleType) -> None:
        if module.__spec__ is not None:
            sys.modules[module.__name__] = import_module(module.__spec__.loader_state)


def install_moved_module_finder() -> None:
    """Register the finder first, or Python would load a moved package's modules a second time."""
    sys.meta_path.insert(0, _MovedModules())
