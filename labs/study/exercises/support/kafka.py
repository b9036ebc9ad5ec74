from confluent_kafka import KafkaException

KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
# The short heartbeat makes a rebalance fast.
CONSUMER = {**KAFKA, "auto.offset.reset": "earliest", "heartbeat.interval.ms": 500}


def poll(consumer, count=1):
    """Returns up to `count` records. Prints the errors that the client reports in place of a record."""
    records = []
    for record in consumer.consume(count, timeout=0.2):
        if record.error():
            print(record.error())
        else:
            records.append(record)
    return records


def commit(consumer):
    """Commits everything that has been polled. If that fails, the partition's next owner gets the records again."""
    try:
        consumer.commit(asynchronous=False)
    except KafkaException as error:
        print("The commit failed:", error)


def send(producer, topic, records, headers=None):
    """Sends (key, value) pairs and waits for Kafka's acknowledgements. Raises if one fails."""
    results = []
    for key, value in records:
        producer.produce(topic, value, key, headers=headers, on_delivery=lambda error, _: results.append(error))
    while len(results) < len(records):
        producer.flush(0.1)
    for error in filter(None, results):
        raise KafkaException(error)
