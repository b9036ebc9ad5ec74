"""Bug: loses an event (a dual write in an HTTP service).

It commits the order to PostgreSQL, queues the event in the producer's buffer and responds with 201. A crash loses the
buffer, although the caller and the database both have the order.
"""
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

import psycopg
from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "enable.idempotence": True})


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        order_id = json.loads(body)["id"]
        with psycopg.connect(os.environ["DATABASE_URL"]) as database:
            database.execute("INSERT INTO orders (id) VALUES (%s) ON CONFLICT DO NOTHING", [order_id])
        producer.produce("orders", body, key=order_id)
        producer.poll(0)
        self.send_response(201)
        self.end_headers()


HTTPServer(("127.0.0.1", int(sys.argv[1])), Orders).serve_forever()
