"""Receive the webhooks of the subscription in an earlier release's folder."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer

from sqlalchemy import JSON, column, select, table, update
from standardwebhooks import WebhookAsymmetric

from suyton.adapters.persistence.database import Database
from suyton.process import find_free_port

SUBSCRIPTIONS = table("subscriptions", column("state", JSON))


@contextmanager
def receive_webhooks(database_url):
    """Point the folder's only subscription at a new receiver, and yield the growing list of its verified events.

    The stored URL has a port that any program may own by now, so start and stop the service inside this block. The URL
    is put back afterwards, because `suyton verify` compares it with the audit log. A nightly check that runs meanwhile
    reports this one chain as changed, which stops nothing.
    """
    with Database.connect(database_url) as database, database.engine.connect() as connection:
        state = connection.execute(select(SUBSCRIPTIONS.c.state)).scalar_one()
    webhook = WebhookAsymmetric(state["id"], [state["key"]])
    events = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["content-length"]))
            events.append(webhook.verify(body, dict(self.headers)))
            self.send_response_only(HTTPStatus.NO_CONTENT)
            self.end_headers()

    with HTTPServer(("127.0.0.1", find_free_port()), Handler) as server, ThreadPoolExecutor(1) as pool:
        _store_state(database_url, state | {"address": f"http://127.0.0.1:{server.server_port}/"})
        pool.submit(server.serve_forever)
        try:
            yield events
        finally:
            server.shutdown()
    _store_state(database_url, state)


def _store_state(database_url, state):
    with Database.connect(database_url) as database, database.engine.begin() as connection:
        connection.execute(update(SUBSCRIPTIONS).values(state=state))
