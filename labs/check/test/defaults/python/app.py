"""The application around each client: a handler for consumed messages, and an HTTP endpoint that publishes."""
import os
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

SERVERS = os.environ.get("KAFKA_BOOTSTRAP_SERVERS")
IS_CONSUMER = os.environ["ROLE"] == "consumer"
SAFE = os.environ.get("SAFE") == "1"


def handle(value):
    urllib.request.urlopen(os.environ["PAYMENTS_URL"], value).close()


def serve(publish):
    """Acknowledges a request only if publish() returns."""

    class Orders(BaseHTTPRequestHandler):
        def do_POST(self):
            publish(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(201)
            self.end_headers()

    HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
