from confluent_kafka import Consumer, KafkaException, Producer

from app import IS_CONSUMER, SAFE, SERVERS, handle, serve


def consume():
    config = {"bootstrap.servers": SERVERS, "group.id": "billing"}
    if SAFE:
        config["enable.auto.offset.store"] = False
    consumer = Consumer(config)
    consumer.subscribe(["orders"])
    while True:
        message = consumer.poll(1.0)
        if message is None:
            continue
        if message.error():
            print("consumer error:", message.error())
            continue
        handle(message.value())
        if SAFE:
            consumer.store_offsets(message)


def produce():
    config = {"bootstrap.servers": SERVERS}
    if SAFE:
        config["enable.idempotence"] = True
    producer = Producer(config)

    def publish(value):
        results = []
        producer.produce("orders", value, callback=lambda error, _: results.append(error))
        producer.flush()
        if results != [None]:
            raise KafkaException(*results)

    serve(publish)


consume() if IS_CONSUMER else produce()
