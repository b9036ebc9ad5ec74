"""Helpers for the service. The bug is not in this file."""
import os
import time
import traceback
from contextlib import closing
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit


def post(path, body, headers=None):
    """Sends JSON text to the API. Raises if the connection fails or the status is not 2xx."""
    with closing(HTTPConnection(urlsplit(os.environ["API_URL"]).netloc, timeout=30)) as connection:
        connection.request("POST", path, body, {"Content-Type": "application/json", **(headers or {})})
        response = connection.getresponse()
        response.read()
    if response.status >= 300:
        raise OSError(f"POST {path}: HTTP {response.status}")


def retry(action):
    """Calls `action` until it does not raise."""
    wait = 0.1
    while True:
        try:
            return action()
        except Exception as error:
            print("Retrying:", repr(error))
            time.sleep(wait)
            wait = min(2 * wait, 1)


class Conflict(Exception):
    """Makes `serve` respond with 409."""


def serve(handle):
    """Calls `handle` with the body of each HTTP request. Responds with 201 when it returns, and 500 if it raises."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            try:
                handle(self.rfile.read(int(self.headers["Content-Length"])).decode())
                self.send_response_only(201)
            except Conflict:
                self.send_response_only(409)
            except Exception:
                traceback.print_exc()
                self.send_response_only(500)
            self.end_headers()

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
