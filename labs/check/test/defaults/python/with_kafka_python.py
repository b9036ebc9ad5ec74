from kafka import KafkaConsumer, KafkaProducer

from app import IS_CONSUMER, SERVERS, handle, serve

if IS_CONSUMER:
    for message in KafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="billing"):
        handle(message.value)
else:
    producer = KafkaProducer(bootstrap_servers=SERVERS)
    serve(lambda value: producer.send("orders", value).get(timeout=60))
