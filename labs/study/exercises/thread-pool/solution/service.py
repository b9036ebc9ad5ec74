"""Tracking: passes each event of an order to the tracking API."""
from concurrent.futures import ThreadPoolExecutor
from zlib import crc32

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

WORKERS = 8

consumer = Consumer({**CONSUMER, "group.id": "tracking", "enable.auto.commit": False})
consumer.subscribe(["order-events"])

# One queue per thread. The events of an order have the same key, so they share a queue.
queues = [ThreadPoolExecutor(max_workers=1) for _ in range(WORKERS)]


def track(record):
    retry(lambda: post("/events", record.value()))


while True:
    calls = [queues[crc32(record.key()) % WORKERS].submit(track, record) for record in poll(consumer, 500)]
    # The commit covers the whole batch, so it waits for every queue.
    for call in calls:
        call.result()
    if calls:
        commit(consumer)
