"""An application over a new province, to import earlier awards into."""

import pytest

from tests.api.callers import sign_in_client
from tests.factories.databases import set_up_province
from tests.pages.features.history_import.importing import HistoryImporter
from tests.support.in_process import build_app, open_http_client


@pytest.fixture
async def importer(sqlite_database, tmp_path):
    """Yield a `HistoryImporter` for a province that has no awards yet."""
    set_up_province(sqlite_database)
    app = await build_app(sqlite_database, tmp_path)
    async with open_http_client(app) as client:
        yield HistoryImporter(
            client, await sign_in_client(client, "so-noi-vu"), sqlite_database, app.state.container.store
        )
