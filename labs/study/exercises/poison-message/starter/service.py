"""Receipts: has the mail API send a receipt for each order."""
import json

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

consumer = Consumer({**CONSUMER, "group.id": "receipts", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def receipt_of(value):
    order = json.loads(value)
    return json.dumps({"order": order["id"], "total": order["amount"]})


def handle(record):
    # No receipt may be lost, so every error is retried.
    retry(lambda: post("/receipts", receipt_of(record.value())))


while True:
    for record in poll(consumer):
        handle(record)
        commit(consumer)
