# Commits after each call, and retries forever with a backoff that grows fourfold and has no maximum.
# Breaks "progress within 30 seconds" after the worst case: the next attempt is 55 seconds after the errors end.
import time

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post

consumer = Consumer({**CONSUMER, "group.id": "shipping", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def ship(record):
    wait = 0.25
    while True:
        try:
            return post("/shipments", record.value())
        except Exception as error:
            print("Retrying:", repr(error))
            time.sleep(wait)
            wait *= 4


while True:
    for record in poll(consumer):
        ship(record)
        commit(consumer)
