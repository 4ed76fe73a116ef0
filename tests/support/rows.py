"""A table is one test: thousands of rows as tests of their own take longer to count than to check."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

import pytest


def each_of(rows: Mapping[str, Sequence[Any]]) -> Callable[[Callable[..., None]], Callable[[], None]]:
    """Give a check the arguments of every row; each row that fails is told under its name."""

    def of_all(check: Callable[..., None]) -> Callable[[], None]:
        def test() -> None:
            faults: list[BaseException] = []
            for name, given in rows.items():
                try:
                    check(*given)
                except (Exception, pytest.fail.Exception) as error:
                    error.add_note(f"in the row {name}")
                    faults.append(error)
            if faults:
                raise BaseExceptionGroup(f"{len(faults)} of {len(rows)} rows fail", faults)

        test.__doc__ = check.__doc__
        return test

    return of_all
