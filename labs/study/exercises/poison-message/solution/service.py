"""Receipts: has the mail API send a receipt for each order."""
import json

from confluent_kafka import Consumer, Producer

from support import CONSUMER, KAFKA, commit, poll, post, retry, send

producer = Producer({**KAFKA, "enable.idempotence": True})
consumer = Consumer({**CONSUMER, "group.id": "receipts", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def receipt_of(value):
    order = json.loads(value)
    return json.dumps({"order": order["id"], "total": order["amount"]})


def handle(record):
    try:
        receipt = receipt_of(record.value())
    except (ValueError, TypeError, KeyError) as error:
        # A permanent error: no retry can succeed. The offset is committed after Kafka has acknowledged the dead letter.
        headers = {"error": repr(error), "origin": f"{record.topic()}-{record.partition()}@{record.offset()}"}
        retry(lambda: send(producer, "orders-dlt", [(record.key(), record.value())], headers))
        return
    # A transient error: the next record would fail too, so waiting is right.
    retry(lambda: post("/receipts", receipt))


while True:
    for record in poll(consumer):
        handle(record)
        commit(consumer)
