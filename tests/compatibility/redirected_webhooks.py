"""Receive the webhooks of the subscription in an earlier release's folder."""

import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer

from standardwebhooks import WebhookAsymmetric

from suyton.process import find_free_port


@contextmanager
def receive_webhooks(home):
    """Point the folder's only subscription at a new receiver, and yield the growing list of its verified events.

    The stored URL has a port that any program may own by now, so start and stop the service inside this block. The URL
    is put back afterwards, because `suyton verify` compares it with the audit log. A nightly check that runs meanwhile
    reports this one chain as changed, which stops nothing.
    """
    query = "SELECT id, json_extract(state, '$.key'), json_extract(state, '$.address') FROM subscriptions"
    with closing(sqlite3.connect(home / "suyton.db")) as database:
        ((subscription_id, public_key, stored_url),) = database.execute(query).fetchall()
    webhook = WebhookAsymmetric(subscription_id, [public_key])
    events = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["content-length"]))
            events.append(webhook.verify(body, dict(self.headers)))
            self.send_response_only(HTTPStatus.NO_CONTENT)
            self.end_headers()

    with HTTPServer(("127.0.0.1", find_free_port()), Handler) as server, ThreadPoolExecutor(1) as pool:
        _store_url(home, f"http://127.0.0.1:{server.server_port}/")
        pool.submit(server.serve_forever)
        try:
            yield events
        finally:
            server.shutdown()
    _store_url(home, stored_url)


def _store_url(home, url):
    with closing(sqlite3.connect(home / "suyton.db")) as database, database:
        database.execute("UPDATE subscriptions SET state = json_set(state, '$.address', ?)", (url,))
