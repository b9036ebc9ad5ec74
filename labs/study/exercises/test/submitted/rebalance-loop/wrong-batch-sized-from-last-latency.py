# Sizes each batch from the previous batch's latency, to use half of max.poll.interval.ms.
# Breaks "drain without a duplicate" when calls slow from 100 ms to 400 ms during a backlog: one batch is too long.
import time

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

consumer = Consumer(
    {
        **CONSUMER,
        "group.id": "labels",
        "enable.auto.commit": False,
        "session.timeout.ms": 6000,
        "max.poll.interval.ms": 10000,
    }
)
consumer.subscribe(["orders"])

count = 10
while True:
    records = poll(consumer, count)
    started = time.monotonic()
    for record in records:
        retry(lambda: post("/labels", record.value()))
    if records:
        seconds_per_call = (time.monotonic() - started) / len(records)
        count = max(1, min(50, int(5 / seconds_per_call)))
        commit(consumer)
    else:
        count = 10
