"""Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them."""
import json
import os
import sqlite3
from contextlib import closing
from threading import Thread

from confluent_kafka import Consumer, Producer
from redis import Redis

from support import CONSUMER, KAFKA, Conflict, commit, poll, retry, send, serve

PREFIX = os.environ["REDIS_PREFIX"]

redis = Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
producer = Producer({**KAFKA, "enable.idempotence": True})


def execute(sql, *values):
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)) as database, database:
        return database.execute(sql, values).fetchall()


def store(order):
    execute("INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO NOTHING", order["id"], order["item"], order["buyer"])


def consume():
    consumer = Consumer({**CONSUMER, "group.id": "orders", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    while True:
        for record in poll(consumer):
            retry(lambda: store(json.loads(record.value())))
            commit(consumer)


def buy(body):
    order = json.loads(body)
    stock, buyers = f"{PREFIX}stock:{order['item']}", f"{PREFIX}buyers:{order['item']}"
    if redis.sismember(buyers, order["buyer"]):
        return
    if int(redis.get(stock) or 0) <= 0:
        raise Conflict()
    redis.decr(stock)
    redis.sadd(buyers, order["buyer"])
    send(producer, "orders", [(order["buyer"], body)])


execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT)")
Thread(target=consume, daemon=True).start()
serve(buy)
