"""Keeps the released import paths of moved modules working, and the released names of what was renamed.

The names are added to a module when it is imported. `workflows/compatibility.py` and `activities/compatibility.py` have
those of their layers. Type checks do not see a released name, so the product cannot use one by mistake.
"""

import sys
from collections.abc import Mapping, Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import find_spec
from operator import attrgetter
from types import ModuleType
from typing import Any

MOVED_MODULES = {
    "activities.at_length": "activities.long_running",
    "activities.history_imports": "activities.features.history_import",
    "activities.letters": "activities.features.email",
    "activities.portal": "activities.features.portal",
    "activities.register": "activities.cases",
    "activities.reminders": "activities.features.exemplars",
    "activities.subscriptions": "activities.features.webhooks",
    "suyton.adapters.email": "suyton.adapters.features.email.sender",
    "suyton.adapters.portal": "suyton.adapters.features.portal",
    "suyton.adapters.webhooks": "suyton.adapters.features.webhooks.sender",
    "suyton.client.commands": "suyton.cli.client",
    "suyton.documents": "suyton.adapters.documents",
    "suyton.domain.nomination.bodies": "suyton.domain.nomination.list_acts",
    "suyton.domain.record.history_import": "suyton.domain.features.history_import.model",
    "suyton.domain.record.keeping": "suyton.domain.record.fact_acts",
    "suyton.domain.subscription": "suyton.domain.features.webhooks.model",
    "suyton.payloads": "suyton.adapters.payloads",
    "suyton.persistence": "suyton.adapters.persistence",
    "suyton.portal": "suyton.adapters.features.portal",
    "suyton.ports.register": "suyton.ports.repositories",
    "suyton.post": "suyton.adapters.features.email.sender",
    "suyton.rules": "suyton.adapters.rules",
    "suyton.sealing": "suyton.adapters.ballot_encryption",
    "suyton.webhooks": "suyton.adapters.features.webhooks.sender",
    "workflows.addresses": "workflows.base.ids",
    "workflows.ballot": "workflows.base.running_vote",
    "workflows.connection": "suyton.adapters.temporal.connection",
    "workflows.history_import": "workflows.features.history_import",
    "workflows.letters": "workflows.features.email",
    "workflows.namespace": "workflows.schedules",
    "workflows.notices": "suyton.domain.notices",
    "workflows.options": "workflows.base.options",
    "workflows.portal": "workflows.features.portal",
    "workflows.reminders": "workflows.features.exemplars",
    "workflows.running_case": "workflows.base.running_case",
    "workflows.search_attributes": "workflows.base.search_attributes",
    "workflows.signals": "workflows.base.signals",
    "workflows.subscription": "workflows.features.webhooks",
    "workflows.writing": "workflows.base.activity_calls",
}
"""Current paths by former path. A package stands for its modules too."""


RELEASED_NAMES = {
    "CaseRepository": "CaseRegister",
    "EffectsPending": "EnteredUntold",
    "ListAct": "BodyAct",
    "Mailer": "Post",
    "TemporalUnavailable": "EngineAway",
    "WebhookSender": "Courier",
}
"""The released names of classes, by their current names."""
MODULES_WITH_RELEASED_NAMES = {
    *(f"activities.{one}" for one in ("ballots", "cases", "documents", "subject_records", "verification")),
    *(f"activities.features.{one}" for one in ("email", "exemplars", "portal")),
    *(f"suyton.domain.{one}" for one in ("errors", "nomination.list_acts", "notices", "request")),
    *("suyton.adapters.persistence.cases.repository", "suyton.adapters.persistence.database", "suyton.ports"),
    *(f"suyton.ports.{one}" for one in ("events", "mail", "repositories")),
    *(f"workflows.{one}" for one in ("bloc_round", "decision", "features.email", "messages", "nomination", "sitting")),
}
RELEASED_MEMBERS = {
    "Database": {"cases": "register", "progress": "registered"},
    "Notice": {"message_facts": "told"},
    "SqlCaseRepository": {
        "list_nomination_ids": "list_nominated",
        "load_nominations": "nominations_named",
        "notify": "tell",
    },
    "Request": {
        "apply_change": "on",
        "apply_sheets": "filled",
        "attached_files": "attached",
        "build_notice_facts": "facts_told",
        "check_before_accepting": "check_new",
        "get_notice": "tells",
        "get_role_scopes": "scopes",
        "notice": "told",
        "possible_audit_tags": "tags",
        "require_permission": "permit",
        "validate_and_apply": "step",
        "with_input_hash": "with_content_sum",
    },
}


def add_released_names(module: dict[str, Any], names: Mapping[str, str] = RELEASED_NAMES) -> None:
    """Add to a module's namespace, and to its classes, the released name of whatever was renamed."""
    module.update({released: module[current] for current, released in names.items() if current in module})
    for owner, members in RELEASED_MEMBERS.items():
        if owner in module and module[owner].__module__ == module["__name__"]:
            for current, released in members.items():
                setattr(module[owner], released, property(attrgetter(current)))


def _find_current_path(name: str) -> str | None:
    for former, current in MOVED_MODULES.items():
        if f"{name}.".startswith(f"{former}."):
            return current + name.removeprefix(former)
    return None


class _ReleasedNamesLoader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        import_module(f"{self.name.partition('.')[0]}.compatibility").add_released_names(vars(module))


class _MovedModules(MetaPathFinder, Loader):
    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, *_: object, **__: object
    ) -> ModuleSpec | None:
        if current := _find_current_path(fullname):
            return find_spec(current) and ModuleSpec(fullname, self, loader_state=current)
        if fullname in MODULES_WITH_RELEASED_NAMES and (spec := PathFinder.find_spec(fullname, path)) and spec.origin:
            spec.loader = _ReleasedNamesLoader(fullname, spec.origin)
            return spec
        return None

    def exec_module(self, module: ModuleType) -> None:
        if module.__spec__ is not None:
            sys.modules[module.__name__] = import_module(module.__spec__.loader_state)


def install_moved_module_finder() -> None:
    """Register the finder first, or Python would load a moved package's modules a second time."""
    sys.meta_path.insert(0, _MovedModules())
