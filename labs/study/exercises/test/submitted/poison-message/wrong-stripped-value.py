# Strips the value before parsing, and writes that text to the dead-letter topic with unlimited retries.
# Breaks "key and value unchanged" when an invalid value is empty (it becomes null) or starts or ends with whitespace.
import json

from confluent_kafka import Consumer, Producer

from support import CONSUMER, KAFKA, commit, poll, post, retry, send

producer = Producer(KAFKA)
consumer = Consumer({**CONSUMER, "group.id": "receipts", "enable.auto.commit": False})
consumer.subscribe(["orders"])

while True:
    for record in poll(consumer):
        text = record.value().decode().strip() if record.value() else None
        try:
            order = json.loads(text)
            receipt = json.dumps({"order": order["id"], "total": order["amount"]})
        except (KeyError, TypeError, ValueError):
            retry(lambda: send(producer, "orders-dlt", [(record.key(), text)]))
        else:
            retry(lambda: post("/receipts", receipt))
        commit(consumer)
