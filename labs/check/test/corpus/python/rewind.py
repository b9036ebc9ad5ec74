"""Bug: after a failed call, it goes back to the wrong place, which the argument names.

committed: the committed offsets, which a new group lacks (the situation of aiokafka#1003).
partition: the failed record, but not the other partitions of the poll (the situation of micronaut-kafka#629).
Fix: seek each partition of the poll to its first unprocessed record.
"""
import asyncio
import http.client
import sys

from aiokafka import AIOKafkaConsumer
from aiokafka.errors import CommitFailedError, IllegalStateError

from lib import SAFE, SERVERS, charge_once


async def process(consumer, polled):
    unprocessed = {partition: records[0].offset for partition, records in polled.items()}
    for partition, records in polled.items():
        for record in records:
            try:
                await asyncio.to_thread(charge_once, record.value)
            except (OSError, http.client.HTTPException):
                if not SAFE and sys.argv[1] == "committed":
                    await consumer.seek_to_committed()
                else:
                    for each in (unprocessed.keys() if SAFE else {partition}) & consumer.assignment():
                        consumer.seek(each, unprocessed[each])
                return await asyncio.sleep(0.2)
            unprocessed[partition] = record.offset + 1
    await consumer.commit(unprocessed)


async def main():
    settings = {"enable_auto_commit": False, "auto_offset_reset": "earliest", "heartbeat_interval_ms": 500}
    async with AIOKafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="billing", **settings) as consumer:
        while True:
            # Lets the fetches of all partitions arrive.
            await asyncio.sleep(0.1)
            if polled := await consumer.getmany(timeout_ms=0):
                try:
                    await process(consumer, polled)
                except (CommitFailedError, IllegalStateError) as error:
                    print("not committed:", error, flush=True)


asyncio.run(main())
