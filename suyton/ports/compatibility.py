"""Makes a port's renamed methods work under both names, also in a program's own adapter."""

from collections.abc import Callable
from functools import wraps
from operator import attrgetter
from typing import Any, TypeVar, cast

T = TypeVar("T")
Class = TypeVar("Class", bound=type[Any])
Method = TypeVar("Method", bound=Callable[..., Any])

RELEASED_NAMES = {
    "find_edition": "edition",
    "find_rulebook": "kept",
    "find_rules_by_hash": "carried",
    "get_province_rules": "own",
    "list_editions": "editions",
    "list_nomination_ids": "list_nominated",
    "list_open_award_years": "years_worked_on",
    "list_rejected_rules": "left_out",
    "list_rulebooks_in_use": "in_use",
    "load_nominations": "nominations_named",
    "notify": "tell",
    "render_signing_test_page": "lay_test",
    "save_rulebooks": "keep",
    "save_rules_by_hash": "keep_carried",
    "select_rulebook_for_case": "for_case",
    "select_rulebook_for_year": "for_year",
}
"""By current name."""
ADDED_METHODS = {"find_signer_name": attrgetter("signer_name")}
"""What an adapter that was written for an earlier release does instead of a method that it lacks."""


def with_released_methods(cls: Class) -> Class:
    """Give a port or adapter its released method names. A subclass may then override a method under either name."""
    base: Any = cls
    name_pairs = [pair for pair in RELEASED_NAMES.items() if pair[0] in vars(cls)]

    def add_missing_names(target: type) -> None:
        for name_pair in name_pairs:
            nearest_namespace = next(vars(ancestor) for ancestor in target.__mro__ if vars(ancestor).keys() & name_pair)
            for name, other_name in (name_pair, name_pair[::-1]):
                if name not in nearest_namespace:
                    setattr(target, name, nearest_namespace[other_name])

    def init_subclass(subclass: Any, /, **options: object) -> None:
        super(base, subclass).__init_subclass__(**options)
        add_missing_names(subclass)

    add_missing_names(cls)
    base.__init_subclass__ = classmethod(init_subclass)
    return cls


def with_released_keywords(**current_by_released: str) -> Callable[[Method], Method]:
    """Let a method take its renamed parameters by their released keywords too."""

    def decorate(method: Method) -> Method:
        @wraps(method)
        def call(*args: object, **keywords: object) -> object:
            renamed_keywords = {
                current_name: keywords.pop(released_name)
                for released_name, current_name in current_by_released.items()
                if released_name in keywords
            }
            return method(*args, **keywords, **renamed_keywords)

        vars(call)["released_keywords"] = current_by_released
        return cast(Method, call)

    return decorate


def with_current_names(adapter: T) -> T:
    """Wrap a program's own adapter, which may not inherit from its port and may have only the released names."""
    return adapter if type(adapter).__module__.startswith("suyton.") else cast(T, _CurrentNamesProxy(adapter))


class _CurrentNamesProxy:
    def __init__(self, adapter: object) -> None:
        self._adapter = adapter

    def __getattr__(self, name: str) -> Any:
        if not hasattr(self._adapter, name) and hasattr(self._adapter, RELEASED_NAMES.get(name, name)):
            name = RELEASED_NAMES[name]
        attribute = (
            getattr(self._adapter, name, ADDED_METHODS[name]) if name in ADDED_METHODS else getattr(self._adapter, name)
        )
        if name in {"in_force", "proposed"}:  # these return another port, `RulesInForce`
            return lambda *args, **keywords: with_current_names(attribute(*args, **keywords))
        return attribute
