"""Billing: charges the card for each order, and records the payment."""
import json
import os
import sqlite3

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

database = sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)
database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)")

consumer = Consumer({**CONSUMER, "group.id": "billing", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def charge(record):
    order = json.loads(record.value())
    # Every delivery of an order has the same key, whatever its offset and whichever instance handles it.
    headers = {"Idempotency-Key": "charge-" + order["id"]}
    retry(lambda: post("/charges", record.value(), headers))
    with database:
        database.execute("INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING", (order["id"], order["amount"]))


while True:
    for record in poll(consumer):
        charge(record)
        commit(consumer)
