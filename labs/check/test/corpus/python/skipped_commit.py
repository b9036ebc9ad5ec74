"""Bug: skips the commit after a failed send and continues. The next commit covers the failed record.

Fix: exit after a failed send.
"""
import sys

from confluent_kafka import Consumer, KafkaException, Producer

from lib import SAFE, SERVERS

consumer = Consumer({
    "bootstrap.servers": SERVERS,
    "group.id": "billing",
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "heartbeat.interval.ms": 500,
})
producer = Producer({"bootstrap.servers": SERVERS})
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(0.1)
    if record is None or record.error():
        continue
    errors = []
    try:
        producer.produce("invoices", record.value(), record.key(), on_delivery=lambda error, _: errors.append(error))
        producer.flush()
    except KafkaException as error:
        errors.append(error)
    if not any(errors):
        consumer.commit(record, asynchronous=False)
    elif SAFE:
        sys.exit(str(errors[0]))
