# Uses the order's id as the idempotency key, and inserts the payment first so that duplicates are skipped.
# Breaks "charge each order exactly once" when the process is killed after the insert and before a call has charged
# the card, for example during retries: the redelivered record is skipped, and the order is never charged.
import json
import os
import sqlite3

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)
database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)")

consumer = Consumer({**CONSUMER, "group.id": "billing", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def claim(order):
    with database:
        insert = "INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING"
        return database.execute(insert, (order["id"], order["amount"])).rowcount == 1


while True:
    for record in poll(consumer):
        order = json.loads(record.value())
        if claim(order):
            retry(lambda: post("/charges", record.value(), {"Idempotency-Key": order["id"]}))
        commit(consumer)
