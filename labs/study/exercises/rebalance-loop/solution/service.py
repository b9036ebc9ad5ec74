"""Labels: has the carrier's API print a label for each order."""
from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, post, retry

consumer = Consumer(
    {
        **CONSUMER,
        "group.id": "labels",
        "enable.auto.commit": False,
        "session.timeout.ms": 6000,
        "max.poll.interval.ms": 6000,
    }
)
consumer.subscribe(["orders"])

while True:
    # At 400 ms per call, five records take two seconds, which leaves a wide margin within max.poll.interval.ms.
    records = poll(consumer, 5)
    for record in records:
        retry(lambda: post("/labels", record.value()))
    if records:
        commit(consumer)
