"""Shipping: books a shipment for each order."""
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer

from support import CONSUMER, poll, post, retry

consumer = Consumer({**CONSUMER, "group.id": "shipping", "enable.auto.commit": True, "auto.commit.interval.ms": 1000})
consumer.subscribe(["orders"])

# The warehouse is slow at times, so the calls have a queue.
queue = ThreadPoolExecutor(max_workers=1)


def ship(record):
    retry(lambda: post("/shipments", record.value()))


while True:
    for record in poll(consumer):
        queue.submit(ship, record)
