"""Loyalty: credits the points for each order."""
from threading import Thread

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

CONSUMER_COUNT = 1


def consume():
    consumer = Consumer({**CONSUMER, "group.id": "loyalty", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    while True:
        for record in poll(consumer):
            retry(lambda: post("/points", record.value()))
            commit(consumer)


for _ in range(CONSUMER_COUNT):
    Thread(target=consume).start()
