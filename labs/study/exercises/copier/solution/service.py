"""The copier: writes each order to the topic of the finance team."""
import uuid

from confluent_kafka import Consumer, Producer, TopicPartition

from support import CONSUMER, KAFKA, poll, send

# Each instance has its own id. The group metadata in the transaction fences one that has lost its partitions.
producer = Producer({**KAFKA, "transactional.id": f"copier-{uuid.uuid4()}"})
producer.init_transactions()

consumer = Consumer({**CONSUMER, "group.id": "copier", "enable.auto.commit": False})
consumer.subscribe(["orders"])

# An error ends the process. The next instance resumes from the last transaction that committed.
while True:
    records = poll(consumer, 100)
    if records:
        ends = {record.partition(): record.offset() + 1 for record in records}
        offsets = [TopicPartition("orders", partition, offset) for partition, offset in ends.items()]
        # The copies and the input offsets are committed together, or not at all.
        producer.begin_transaction()
        send(producer, "finance-orders", [(record.key(), record.value()) for record in records])
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()
