# Collects records for half a second, then writes them and their offsets in one transaction.
# Breaks "exactly once" on a rebalance while it collects: the buffer is kept, and the same records are fetched again.
import time
from contextlib import closing

from confluent_kafka import Consumer, Producer, TopicPartition

from support import CONSUMER, KAFKA, poll

producer = Producer({**KAFKA, "transactional.id": "copier"})
producer.init_transactions()

# After an error the process exits, and resumes from the committed offsets.
with closing(Consumer({**CONSUMER, "group.id": "copier", "enable.auto.commit": False})) as consumer:
    consumer.subscribe(["orders"])
    while True:
        records = []
        deadline = time.monotonic() + 0.5
        while time.monotonic() < deadline:
            records += poll(consumer, 100)
        if not records:
            continue
        producer.begin_transaction()
        for record in records:
            producer.produce("finance-orders", record.value(), record.key())
        ends = {record.partition(): record.offset() + 1 for record in records}
        offsets = [TopicPartition("orders", partition, end) for partition, end in ends.items()]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()
