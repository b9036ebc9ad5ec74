"""Has an outbox, but its connection is in autocommit mode, so the two inserts are separate transactions.
Breaks "in both or in neither" when the process is killed between the inserts: the order is never published."""
import json
import os
import sqlite3
import threading
import time
from contextlib import closing, contextmanager

from confluent_kafka import Producer

from support import KAFKA, retry, send, serve

producer = Producer({**KAFKA, "enable.idempotence": True})


@contextmanager
def transaction():
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30, isolation_level=None)) as database, database:
        yield database


def place_order(body):
    order = json.loads(body)
    with transaction() as database:
        database.execute("INSERT INTO orders VALUES (?, ?)", (order["id"], order["amount"]))
        database.execute("INSERT INTO outbox (id, body) VALUES (?, ?)", (order["id"], body))


def publish():
    with transaction() as database:
        rows = database.execute("SELECT seq, id, body FROM outbox ORDER BY seq LIMIT 500").fetchall()
    if rows:
        send(producer, "orders", [row[1:] for row in rows])
        with transaction() as database:
            database.execute("DELETE FROM outbox WHERE seq <= ?", (rows[-1][0],))


def relay():
    while True:
        retry(publish)
        time.sleep(0.1)


with transaction() as database:
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)")
    database.execute("CREATE TABLE IF NOT EXISTS outbox (seq INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT, body TEXT)")
threading.Thread(target=relay, daemon=True).start()
serve(place_order)
