# Commits offsets outside the transaction. At startup it fences the old producer, then reads the output topic with
# read_committed to learn which input records are already there. Any error ends the process.
from contextlib import closing

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition

from support import CONSUMER, KAFKA, commit, poll

OUTPUT = "finance-orders"
SETTINGS = {**CONSUMER, "group.id": "copier", "enable.auto.commit": False, "isolation.level": "read_committed"}

producer = Producer({**KAFKA, "transactional.id": "copier"})
producer.init_transactions()

copied = set()
with closing(Consumer({**SETTINGS, "enable.partition.eof": True, "fetch.wait.max.ms": 20})) as reader:
    topic = reader.list_topics(OUTPUT, timeout=5).topics[OUTPUT]
    if topic.error and topic.error.code() != KafkaError.UNKNOWN_TOPIC_OR_PART:
        raise SystemExit(str(topic.error))
    unread = set(topic.partitions)
    reader.assign([TopicPartition(OUTPUT, partition, OFFSET_BEGINNING) for partition in unread])
    while unread:
        for record in reader.consume(1000, timeout=0.05):
            if not record.error():
                copied.add(dict(record.headers() or []).get("source"))
            elif record.error().code() == KafkaError._PARTITION_EOF:
                unread.discard(record.partition())

with closing(Consumer(SETTINGS)) as consumer:
    consumer.subscribe(["orders"])
    while True:
        polled = {f"{record.partition()}:{record.offset()}".encode(): record for record in poll(consumer, 100)}
        missing = [source for source in polled if source not in copied]
        if missing:
            producer.begin_transaction()
            for source in missing:
                producer.produce(OUTPUT, polled[source].value(), polled[source].key(), headers={"source": source})
            producer.commit_transaction()
            copied.update(missing)
        if polled:
            commit(consumer)
