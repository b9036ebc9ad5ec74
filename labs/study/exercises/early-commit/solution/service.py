"""Shipping: books a shipment for each order."""
from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

# librdkafka's automatic commit runs in a background thread, and covers a record as soon as it has been polled.
consumer = Consumer({**CONSUMER, "group.id": "shipping", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def ship(record):
    retry(lambda: post("/shipments", record.value()))


while True:
    records = poll(consumer, 100)
    for record in records:
        ship(record)
    if records:
        commit(consumer)
