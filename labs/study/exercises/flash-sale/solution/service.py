"""Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them."""
import json
import os
import sqlite3
import time
from contextlib import closing
from threading import Thread

from confluent_kafka import Consumer, Producer
from redis import Redis

from support import CONSUMER, KAFKA, Conflict, commit, poll, retry, send, serve

# One atomic step checks, reserves, and records that an order is due. Running it again changes nothing.
RESERVE = """
    if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
    if tonumber(redis.call('GET', KEYS[1]) or 0) <= 0 then return 0 end
    redis.call('DECR', KEYS[1])
    redis.call('SADD', KEYS[2], ARGV[1])
    redis.call('SADD', KEYS[3], ARGV[2])
    return 1"""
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
    if not redis.eval(RESERVE, 3, stock, buyers, f"{PREFIX}pending", order["buyer"], body):
        raise Conflict()


def relay():
    # An order stays pending until Kafka has acknowledged it. A failed send may have arrived, so no stock is returned.
    while True:
        for body in redis.srandmember(f"{PREFIX}pending", 100):
            send(producer, "orders", [(json.loads(body)["buyer"], body)])
            redis.srem(f"{PREFIX}pending", body)
        time.sleep(0.1)


execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT)")
Thread(target=consume, daemon=True).start()
Thread(target=retry, args=[relay], daemon=True).start()
serve(buy)
