"""The pages over a filled register, without Temporal: reading needs none."""

from collections.abc import AsyncIterator, Iterator
from pathlib import Path

import httpx
import pytest
from fastapi import FastAPI

from tests.factories.registrar import Registrar
from tests.fixtures.browser import served
from tests.pages.filling import copied, filled
from tests.pages.told import Told, telling
from tests.support.in_process import build_app, visit
from tests.support.paper_sources import drawn_papers


@pytest.fixture(scope="session")
def kept_province(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, Registrar]:
    """The folder of a province that is filled once, to be copied from."""
    folder = tmp_path_factory.mktemp("filled") / "province"
    folder.mkdir()
    with filled(folder) as there:
        return folder, there


@pytest.fixture(scope="module")
def populated(kept_province: tuple[Path, Registrar], tmp_path_factory: pytest.TempPathFactory) -> Iterator[Registrar]:
    """A filled province for the tests of one file: what they change, no other file meets."""
    with copied(*kept_province, tmp_path_factory.mktemp("populated") / "province") as there:
        yield there


@pytest.fixture
def there(kept_province: tuple[Path, Registrar], tmp_path: Path) -> Iterator[Registrar]:
    """A filled province of one test's own."""
    with copied(*kept_province, tmp_path / "province") as own:
        yield own


@pytest.fixture(scope="module")
async def app(populated: Registrar, tmp_path_factory: pytest.TempPathFactory) -> FastAPI:
    """The application over the filled province; its Temporal is away."""
    return await build_app(populated.database, tmp_path_factory.mktemp("store"), drawn_papers())


@pytest.fixture(scope="module")
async def site(app: FastAPI) -> AsyncIterator[str]:
    """Its address, for those who look at it with a browser."""
    async with served(app) as address:
        yield address


@pytest.fixture
async def visitor(app: FastAPI) -> AsyncIterator[httpx.AsyncClient]:
    async with visit(app) as client:
        yield client


@pytest.fixture
def told() -> Told:
    return Told()


@pytest.fixture
async def clerk(app: FastAPI, told: Told) -> AsyncIterator[httpx.AsyncClient]:
    """A browser before the same pages, whose acts are noted and not done."""
    async with visit(telling(app, told)) as client:
        yield client
