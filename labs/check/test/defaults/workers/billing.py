"""The work of each worker: one idempotent insert, whose errors it does not catch."""
import os

import psycopg


def follows(advice):
    """SAFE=1 applies every fix that mqlab prints, and FIXES only those that it lists."""
    return os.environ.get("SAFE") == "1" or advice in os.environ.get("FIXES", "").split(",")


def record(order_id):
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", (order_id,))
