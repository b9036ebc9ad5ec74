# Has no outbox. It responds once the row is stored, retries each record in memory in a request of its own,
# and publishes the whole table again at every start, newest first.
import json
import os
import sqlite3
from contextlib import closing
from queue import Empty, SimpleQueue
from threading import Thread, Timer

from confluent_kafka import KafkaException, Producer

from support import KAFKA, serve

producer = Producer({**KAFKA, "acks": "all", "batch.num.messages": 1, "linger.ms": 0})
pending = SimpleQueue()


def sql(statement, *values):
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)) as database, database:
        return database.execute(statement, values).fetchall()


def publish(order):
    def delivered(error, _):
        if error:
            Timer(0.5, pending.put, [order]).start()

    try:
        producer.produce("orders", json.dumps(order, separators=(",", ":")), order["id"], on_delivery=delivered)
    except (BufferError, KafkaException) as error:
        delivered(error, None)


def relay():
    while True:
        producer.poll(0)
        try:
            publish(pending.get(timeout=0.05))
        except Empty:
            pass


def place_order(body):
    order = json.loads(body)
    sql("INSERT INTO orders VALUES (?, ?)", order["id"], order["amount"])
    pending.put(order)


sql("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)")
for key, amount in sql("SELECT id, amount FROM orders ORDER BY rowid DESC"):
    pending.put({"id": key, "amount": amount})
Thread(target=relay, daemon=True).start()
serve(place_order)
