# Uses the order's id as the idempotency key, and retries every failure but 504, which it takes for a slow success.
# Breaks "charge each order exactly once" when a call fails with 504 and has not charged the card.
import json
import os
import sqlite3

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)
database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)")

consumer = Consumer({**CONSUMER, "group.id": "billing", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def charge(order):
    try:
        post("/charges", json.dumps(order), {"Idempotency-Key": order["id"]})
    except OSError as error:
        if "HTTP 504" not in str(error):
            raise


while True:
    for record in poll(consumer):
        order = json.loads(record.value())
        retry(lambda: charge(order))
        with database:
            database.execute("INSERT OR IGNORE INTO payments VALUES (?, ?)", (order["id"], order["amount"]))
        commit(consumer)
