"""What the pika services share."""
import os
from http.server import BaseHTTPRequestHandler, HTTPServer

import pika

PERSISTENT = pika.BasicProperties(delivery_mode=pika.DeliveryMode.Persistent)


def open_channel():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.queue_declare("orders", durable=True)
    return channel


def serve(accept):
    """Serves POST /orders on one thread, and acknowledges an order unless `accept` raises an exception."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            try:
                accept(self.rfile.read(int(self.headers["Content-Length"])))
                self.send_response(201)
            except Exception as error:
                print(repr(error), flush=True)
                self.send_response(503)
            self.end_headers()

    HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
