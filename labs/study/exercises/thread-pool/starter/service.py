"""Tracking: passes each event of an order to the tracking API."""
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

WORKERS = 8

consumer = Consumer({**CONSUMER, "group.id": "tracking", "enable.auto.commit": False})
consumer.subscribe(["order-events"])

pool = ThreadPoolExecutor(max_workers=WORKERS)


def track(record):
    retry(lambda: post("/events", record.value()))


while True:
    calls = [pool.submit(track, record) for record in poll(consumer, 500)]
    for call in calls:
        call.result()
    if calls:
        commit(consumer)
