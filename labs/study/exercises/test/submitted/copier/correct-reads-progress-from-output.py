"""Writes each record's input partition and offset in a header, and commits offsets outside the transaction.
At the start and after any error, it fences the previous producer and reads the output to see what is committed."""
from contextlib import closing

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition

from support import CONSUMER, KAFKA, commit, poll, retry

OUTPUT = "finance-orders"
READER = {**CONSUMER, "group.id": "copier", "enable.auto.commit": False, "isolation.level": "read_committed"}


def recover():
    """Returns a new producer, and the last offset of each input partition that is in the output."""
    producer = Producer({**KAFKA, "transactional.id": "copier"})
    producer.init_transactions(15)
    topic = producer.list_topics(OUTPUT, timeout=10).topics[OUTPUT]
    if topic.error:
        raise KafkaException(topic.error)
    unread, copied = set(topic.partitions), {}
    with closing(Consumer({**READER, "enable.partition.eof": True, "fetch.wait.max.ms": 50})) as reader:
        reader.assign([TopicPartition(OUTPUT, partition, OFFSET_BEGINNING) for partition in unread])
        while unread:
            record = reader.poll(0.2)
            if record is None:
                continue
            if record.error():
                if record.error().code() != KafkaError._PARTITION_EOF:
                    raise KafkaException(record.error())
                unread.discard(record.partition())
            elif source := dict(record.headers() or []).get("source"):
                partition, offset = map(int, source.split(b":"))
                copied[partition] = max(offset, copied.get(partition, -1))
    return producer, copied


def copy(records):
    global state
    (producer, copied), state = state or recover(), None
    records = [record for record in records if record.offset() > copied.get(record.partition(), -1)]
    if records:
        producer.begin_transaction()
        for record in records:
            source = f"{record.partition()}:{record.offset()}"
            producer.produce(OUTPUT, record.value(), record.key(), headers={"source": source})
            copied[record.partition()] = max(record.offset(), copied.get(record.partition(), -1))
        producer.commit_transaction(8)
    state = producer, copied


state = retry(recover)
consumer = Consumer({**READER, "session.timeout.ms": 6000})
consumer.subscribe(["orders"])

while True:
    if records := poll(consumer, 100):
        retry(lambda: copy(records))
        commit(consumer)
