"""A process starts without the libraries that only some requests need."""

import json
import subprocess
import sys

import pytest

from tests.architecture.source import ROOT

LAZY = {
    *("aiohttp", "alembic", "authlib", "boto3", "docxtpl", "holidays", "openpyxl", "pkcs11"),
    *("psycopg", "pyhanko", "requests", "webauthn", "xlrd", "zxcvbn"),
    *("opentelemetry.sdk", "opentelemetry.exporter", "opentelemetry.instrumentation"),
}

PROGRAM = """
import gc; gc.disable()
import json, sys, worker, suyton.cli.api_server
print(json.dumps([*sys.modules]))
"""


@pytest.mark.slow
def test_importing_the_api_and_the_worker_loads_no_lazy_library():
    modules = json.loads(subprocess.check_output([sys.executable, "-c", PROGRAM], cwd=ROOT))
    assert LAZY.intersection(modules) == set()
