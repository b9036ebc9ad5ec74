"""Accepts every message, and does nothing with it."""
import os

from confluent_kafka import Consumer

from support import CONSUMER, commit, poll, serve

if "PORT" in os.environ:
    serve(lambda body: None)
consumer = Consumer({**CONSUMER, "group.id": "idle", "enable.auto.commit": False})
consumer.subscribe(["^order.*"])
while True:
    if poll(consumer, 100):
        commit(consumer)
