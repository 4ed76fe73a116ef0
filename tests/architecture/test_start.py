"""A process starts without the libraries, routes and documents that only some requests need."""

import json
import subprocess
import sys

from tests.architecture.source import ROOT

LAZY = {
    *("aiohttp", "alembic", "authlib", "boto3", "docxtpl", "holidays", "openpyxl", "pkcs11"),
    *("psycopg", "pyhanko", "requests", "webauthn", "xlrd", "zxcvbn"),
    *("opentelemetry.sdk", "opentelemetry.exporter", "opentelemetry.instrumentation"),
}

PROGRAM = """
import gc; gc.disable()
import json, sys, worker, suyton.cli.api_server
from api.pages.routers import ROUTES as pages
from api.routes.routers import ROUTES as routes
from api.features.webhooks.inbox_routes import ROUTE_NAME_BY_EVENT_TYPE as of_inbox
built = [one.path for one in pages + routes if "dependant" in vars(one) and one.name not in of_inbox.values()]
print(json.dumps([[*sys.modules], built]))
"""


def test_importing_the_api_and_the_worker_loads_no_lazy_library_and_builds_only_the_inboxs_routes():
    modules, built = json.loads(subprocess.check_output([sys.executable, "-c", PROGRAM], cwd=ROOT))
    assert LAZY.intersection(modules) == set()
    assert built == []
