"""Correct: publishes every acknowledged order at least once, through a transactional outbox.

The order and its event are written in one transaction. The relay deletes an event only after Kafka has acknowledged it,
and retries after any error.
"""
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from confluent_kafka import KafkaException, Producer

POLL_SECONDS = 0.5


class Orders(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        order_id = json.loads(body)["id"]
        with psycopg.connect(os.environ["DATABASE_URL"]) as database:
            if database.execute("INSERT INTO orders (id) VALUES (%s) ON CONFLICT DO NOTHING", [order_id]).rowcount:
                database.execute("INSERT INTO outbox (key, payload) VALUES (%s, %s)", [order_id, body])
        self.send_response(201)
        self.end_headers()


def publish_pending(database, producer):
    with database.transaction():
        rows = database.execute("SELECT id, key, payload FROM outbox ORDER BY id LIMIT 100 FOR UPDATE").fetchall()
        errors = []
        for _, key, payload in rows:
            producer.produce("orders", payload, key=key, on_delivery=lambda error, _: error and errors.append(error))
        producer.flush()
        if errors:
            raise KafkaException(errors[0])
        if rows:
            database.execute("DELETE FROM outbox WHERE id = ANY(%s)", [[row[0] for row in rows]])


def relay():
    while True:
        try:
            producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "enable.idempotence": True})
            with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
                while True:
                    publish_pending(database, producer)
                    time.sleep(POLL_SECONDS)
        except Exception as error:
            print("relay failed, retrying:", error)
            time.sleep(POLL_SECONDS)


threading.Thread(target=relay, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Orders).serve_forever()
