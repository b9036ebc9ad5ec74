"""Bug: loses an invoice that Kafka rejects. flush() returns whether or not the record was stored.

Fix: check the delivery report before the commit.
"""
import sys

from confluent_kafka import Consumer, Producer

from lib import SAFE, SERVERS

consumer = Consumer({
    "bootstrap.servers": SERVERS,
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 500,
})
producer = Producer({"bootstrap.servers": SERVERS, "enable.idempotence": True})
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(0.1)
    if record is None or record.error():
        continue
    errors = []
    producer.produce("invoices", record.value(), record.key(), on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if SAFE and any(errors):
        sys.exit(str(errors[0]))
    consumer.commit(record, asynchronous=False)
