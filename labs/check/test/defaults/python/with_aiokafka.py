import asyncio

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

from app import IS_CONSUMER, SAFE, SERVERS, handle, serve


async def consume():
    change = {"enable_auto_commit": False} if SAFE else {}
    consumer = AIOKafkaConsumer("orders", bootstrap_servers=SERVERS, group_id="billing", **change)
    await consumer.start()
    try:
        async for message in consumer:
            await asyncio.to_thread(handle, message.value)
            if SAFE:
                await consumer.commit()
    finally:
        await consumer.stop()


async def produce():
    change = {"enable_idempotence": True} if SAFE else {}
    producer = AIOKafkaProducer(bootstrap_servers=SERVERS, **change)
    await producer.start()
    loop = asyncio.get_running_loop()

    def publish(value):
        asyncio.run_coroutine_threadsafe(producer.send_and_wait("orders", value), loop).result()

    try:
        await asyncio.to_thread(serve, publish)
    finally:
        await producer.stop()


asyncio.run(consume() if IS_CONSUMER else produce())
