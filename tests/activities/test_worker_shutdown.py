"""A worker that stops waits for its threads to finish."""

import importlib
import inspect
import pkgutil

from temporalio import activity

import activities


def test_no_activity_is_torn_out_of_its_transaction():
    torn = []
    for module in pkgutil.walk_packages(activities.__path__, "activities."):
        for _, kind in inspect.getmembers(importlib.import_module(module.name), inspect.isclass):
            for name, function in inspect.getmembers(kind, inspect.isfunction):
                definition = activity._Definition.from_callable(function)
                if definition and not definition.is_async and not definition.no_thread_cancel_exception:
                    torn.append(name)
    assert torn == []
