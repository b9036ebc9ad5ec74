"""A consumer that is evicted between its work and its commit gets the record again. Needs confluent-kafka."""

import json
import os
import subprocess
import urllib.request

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer


@pytest.fixture
def kafka():
    command = [os.environ.get("MQLAB", "mqlab"), "broker", "--temporary", "--topic", "orders", "--control-port", "0"]
    # The broker exits when its stdin closes, at the end of this block.
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as broker:
        # ready HOST:PORT control=URL
        _, servers, control = next(line for line in broker.stdout if line.startswith("ready ")).split()
        yield servers, control.removeprefix("control=")


def post(url, body):
    with urllib.request.urlopen(url, json.dumps(body).encode()) as response:
        return json.load(response)


def test_an_evicted_consumer_gets_its_uncommitted_record_again(kafka):
    servers, control = kafka
    producer = Producer({"bootstrap.servers": servers})
    producer.produce("orders", "order-1")
    assert producer.flush(30) == 0
    consumer = Consumer({
        "bootstrap.servers": servers,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    consumer.subscribe(["orders"])
    message = consumer.poll(30)
    assert message.value() == b"order-1"

    post(f"{control}/groups/billing/evict", {})

    with pytest.raises(KafkaException) as failure:
        consumer.commit(message, asynchronous=False)
    assert failure.value.args[0].code() in (KafkaError.UNKNOWN_MEMBER_ID, KafkaError._ASSIGNMENT_LOST)
    assert consumer.poll(30).value() == b"order-1"
    consumer.close()
