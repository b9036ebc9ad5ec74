"""Bug: loses messages during a graceful shutdown.

On SIGTERM it leaves the batch early and then commits. commit() without arguments commits the position after the whole
batch, including the records that were not processed.
"""
import asyncio
import json
import os
import signal

import redis.asyncio as redis
from aiokafka import AIOKafkaConsumer


async def main():
    stopping = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stopping.set)
    store = redis.from_url(os.environ["REDIS_URL"])
    consumer = AIOKafkaConsumer(
        "orders",
        bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        group_id="billing",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
    )
    async with consumer:
        while not stopping.is_set():
            batches = await consumer.getmany(timeout_ms=1000)
            for record in (record for records in batches.values() for record in records):
                if stopping.is_set():
                    break
                await store.rpush("payments", json.loads(record.value)["id"])
            if batches:
                await consumer.commit()


asyncio.run(main())
