"""Checkout: stores each new order, and publishes it for the other services through an outbox."""
import json
import os
import sqlite3
import time
from contextlib import closing, contextmanager
from threading import Thread

from confluent_kafka import Producer

from support import KAFKA, retry, send, serve

producer = Producer({**KAFKA, "enable.idempotence": True})


@contextmanager
def transaction():
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)) as database, database:
        yield database


def place_order(body):
    order = json.loads(body)
    # One transaction stores the order and its event, so both exist or neither does.
    with transaction() as database:
        database.execute("INSERT INTO orders VALUES (?, ?)", (order["id"], order["amount"]))
        database.execute("INSERT INTO outbox (key, value) VALUES (?, ?)", (order["id"], body))


def publish_pending():
    with transaction() as database:
        events = database.execute("SELECT position, key, value FROM outbox ORDER BY position LIMIT 100").fetchall()
    # An event is deleted only after Kafka has acknowledged it.
    for position, key, value in events:
        send(producer, "orders", [(key, value)])
        with transaction() as database:
            database.execute("DELETE FROM outbox WHERE position = ?", (position,))


def relay():
    while True:
        retry(publish_pending)
        time.sleep(0.1)


with transaction() as database:
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)")
    database.execute("CREATE TABLE IF NOT EXISTS outbox (position INTEGER PRIMARY KEY, key TEXT, value TEXT)")
Thread(target=relay, daemon=True).start()
serve(place_order)
