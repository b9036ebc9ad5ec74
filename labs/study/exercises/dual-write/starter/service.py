"""Checkout: stores each new order, and publishes it for the other services."""
import json
import os
import sqlite3
from contextlib import closing, contextmanager

from confluent_kafka import Producer

from support import KAFKA, send, serve

producer = Producer({**KAFKA, "enable.idempotence": True})


@contextmanager
def transaction():
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)) as database, database:
        yield database


def place_order(body):
    order = json.loads(body)
    with transaction() as database:
        database.execute("INSERT INTO orders VALUES (?, ?)", (order["id"], order["amount"]))
    send(producer, "orders", [(order["id"], body)])


with transaction() as database:
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)")
serve(place_order)
