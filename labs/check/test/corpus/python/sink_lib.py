"""What the Python sinks share."""
import os

from confluent_kafka import Consumer

SAFE = os.environ.get("SAFE") == "1"


def batches():
    """Yields the values of each batch, and commits when the caller asks for the next."""
    consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "sink",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False, "heartbeat.interval.ms": 300})
    consumer.subscribe(["orders"])
    while True:
        values = [record.value() for record in consumer.consume(100, 0.1) if not record.error() and record.value()]
        if values:
            yield values
            consumer.commit(asynchronous=False)
