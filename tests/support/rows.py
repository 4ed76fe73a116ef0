"""A table is one test: thousands of rows as tests of their own take longer to count than to check."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

import pytest


def check_each_row(rows: Mapping[str, Sequence[Any]]) -> Callable[[Callable[..., None]], Callable[[], None]]:
    """Run a check on every row, and report each failing row by its name."""

    def of_all(check: Callable[..., None]) -> Callable[[], None]:
        def test() -> None:
            errors: list[BaseException] = []
            for name, arguments in rows.items():
                try:
                    check(*arguments)
                except (Exception, pytest.fail.Exception) as error:
                    error.add_note(f"in the row {name}")
                    errors.append(error)
            if errors:
                raise BaseExceptionGroup(f"{len(errors)} of {len(rows)} rows fail", errors)

        test.__doc__ = check.__doc__
        return test

    return of_all
