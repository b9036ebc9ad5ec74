# Sends consecutive records in parallel, and starts a new round whenever a key repeats.
# Breaks "10 calls in flight" when the backlog has many customers, but each one's orders are adjacent.
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

consumer = Consumer({**CONSUMER, "group.id": "loyalty", "enable.auto.commit": False})
consumer.subscribe(["orders"])
pool = ThreadPoolExecutor(max_workers=32)


def credit(record):
    retry(lambda: post("/points", record.value()))


while True:
    current = {}
    for record in poll(consumer, 100):
        if record.key() in current:
            list(pool.map(credit, current.values()))
            current = {}
        current[record.key()] = record
    if current:
        list(pool.map(credit, current.values()))
        commit(consumer)
