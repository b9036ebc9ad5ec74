# Hashes customers to 64 single-threaded workers, and waits at most 10 seconds for a batch before it commits.
# Breaks "every order must arrive" when a call hangs or fails for longer, and the process is killed after the commit.
from concurrent.futures import ThreadPoolExecutor, wait
from zlib import crc32

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

workers = [ThreadPoolExecutor(1) for _ in range(64)]

consumer = Consumer({**CONSUMER, "group.id": "loyalty", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def deliver(value):
    retry(lambda: post("/points", value))


while True:
    records = poll(consumer, 300)
    if records:
        calls = [workers[crc32(r.key() or b"") % len(workers)].submit(deliver, r.value()) for r in records]
        # One slow order must not stop the consumer from polling. Its worker keeps retrying.
        wait(calls, timeout=10)
        commit(consumer)
