# Uses transactions, and after an abort seeks to the committed offsets, skipping partitions that have none.
# Breaks "exactly once" when the rejected record is in a partition's first transaction: that batch is lost.
import time
from contextlib import closing

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

from support import CONSUMER, KAFKA, poll

producer = Producer({**KAFKA, "transactional.id": "copier"})
producer.init_transactions()

with closing(Consumer({**CONSUMER, "group.id": "copier", "enable.auto.commit": False})) as consumer:
    consumer.subscribe(["orders"])
    while True:
        records = poll(consumer, 100)
        if not records:
            continue
        ends = {record.partition(): record.offset() + 1 for record in records}
        offsets = [TopicPartition("orders", partition, end) for partition, end in ends.items()]
        producer.begin_transaction()
        try:
            for record in records:
                producer.produce("finance-orders", record.value(), record.key())
            producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
            producer.commit_transaction()
        except KafkaException as error:
            print("Aborting:", error)
            producer.abort_transaction()
            for committed in consumer.committed(consumer.assignment()):
                if committed.offset >= 0:
                    consumer.seek(committed)
            time.sleep(0.5)
