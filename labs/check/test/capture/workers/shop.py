"""Celery tasks. As a script, it calls the task that its argument names."""
import os
import sqlite3
import sys
import urllib.request
import uuid

from celery import Celery

app = Celery("shop", broker=os.environ["CELERY_BROKER_URL"])


def sql(statement, *values):
    db = sqlite3.connect("shop.db", isolation_level=None)
    db.execute("create table if not exists orders (id integer primary key, cents)")
    return db.execute(statement, values)


@app.task(name="charge")
def charge(order, cents):
    urllib.request.urlopen(os.environ["API_URL"] + "/charges", f"{order} {cents}".encode()).close()


@app.task(name="charge_stored")
def charge_stored(order):
    charge(order, sql("select cents from orders where id = ?", order).fetchone()[0])


if __name__ == "__main__":
    {
        "positional": lambda: charge.delay(str(uuid.uuid4()), 500),
        "mixed": lambda: charge.delay(str(uuid.uuid4()), cents=500),
        "stored": lambda: charge_stored.delay(sql("insert into orders (cents) values (500)").lastrowid),
    }[sys.argv[1]]()
