# Appends every click to one Redis list. The first N distinct buyers of an item in that list get its N units.
# Every instance replays the list, publishes and inserts the missing orders, and lowers the stock to match.
import json
import os
import sqlite3
import time
from contextlib import closing
from threading import Thread

from confluent_kafka import Producer
from redis import Redis

from support import KAFKA, Conflict, retry, send, serve

PREFIX = os.environ["REDIS_PREFIX"]
CLICKS = PREFIX + "clicks"
LOWER = """for i, key in ipairs(KEYS) do
  if tonumber(redis.call('GET', key) or 0) > tonumber(ARGV[i]) then redis.call('SET', key, ARGV[i]) end
end"""

redis = Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, socket_timeout=5, socket_connect_timeout=5)
producer = Producer({**KAFKA, "acks": "all", "message.timeout.ms": 8000, "reconnect.backoff.max.ms": 1000})


def execute(sql, *values):
    with closing(sqlite3.connect(os.environ["DATABASE_FILE"], timeout=30)) as database, database:
        return database.execute(sql, values).fetchall()


def replay():
    winners, stock = {}, {}
    for total, order in map(json.loads, redis.lrange(CLICKS, 0, -1)):
        item, buyer = order["item"], order["buyer"]
        if stock.setdefault(item, total) > 0 and (item, buyer) not in winners:
            winners[item, buyer] = order
            stock[item] -= 1
    return winners, stock


def reconcile():
    winners, stock = replay()
    if stock:
        redis.eval(LOWER, len(stock), *(f"{PREFIX}stock:{item}" for item in stock), *stock.values())
    stored = {row[0] for row in execute("SELECT id FROM orders")}
    missing = [order for order in winners.values() if order["id"] not in stored][:300]
    if missing:
        send(producer, "orders", [(order["buyer"], json.dumps(order)) for order in missing])
        rows = ", ".join(["(?, ?, ?)"] * len(missing))
        values = [order[field] for order in missing for field in ("id", "item", "buyer")]
        execute(f"INSERT INTO orders (id, item, buyer) VALUES {rows} ON CONFLICT DO NOTHING", *values)


def reconcile_forever():
    while True:
        retry(reconcile)
        time.sleep(0.3)


def buy(body):
    request = json.loads(body)
    order = {field: str(request[field]) for field in ("id", "item", "buyer")}
    total = redis.get(f"{PREFIX}total:{order['item']}")
    if total is None:
        raise LookupError(f"{order['item']} is not on sale")
    redis.rpush(CLICKS, json.dumps([int(total), order]))
    winners, _ = replay()
    if (order["item"], order["buyer"]) not in winners:
        raise Conflict()


execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT)")
Thread(target=reconcile_forever, daemon=True).start()
serve(buy)
