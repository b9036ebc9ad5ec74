"""Has one worker per key hash, and commits the oldest unfinished offset plus one, which is one too far.
Breaks "every event must arrive" when the process is killed while the oldest unfinished event is being retried."""
import time
import zlib
from collections import deque
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, TopicPartition

from support import CONSUMER, poll, post, retry

workers = [ThreadPoolExecutor(max_workers=1) for _ in range(16)]
pending = deque()

consumer = Consumer({**CONSUMER, "group.id": "tracking", "enable.auto.commit": False})
consumer.subscribe(["order-events"], on_revoke=lambda *_: pending.clear())


def track(record):
    retry(lambda: post("/events", record.value()))


committed_at = 0
while True:
    for record in poll(consumer, 500):
        worker = workers[zlib.crc32(record.key()) % len(workers)]
        pending.append((record.offset(), worker.submit(track, record)))
    if pending and time.monotonic() - committed_at > 1:
        while pending:
            offset, call = pending[0]
            if not call.done():
                break
            pending.popleft()
        try:
            consumer.commit(offsets=[TopicPartition("order-events", 0, offset + 1)], asynchronous=False)
        except KafkaException as error:
            print("The commit failed:", error)
        committed_at = time.monotonic()
