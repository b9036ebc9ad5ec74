/** The fixes of `advice.ts` in Chinese, by id. */
export const ADVICE_ZH: Readonly<Record<string, string>> = {
  'python-store-offsets': '设置 enable.auto.offset.store=false，处理完消息后再调用 store_offsets(message)。',
  'python-on-revoke': '给 subscribe() 传入 on_revoke。在回调里处理完缓冲的消息，并用 asynchronous=False 提交。',
  'python-idempotence': '给生产者设置 enable.idempotence=true。',
  'aiokafka-commit': '设置 enable_auto_commit=False，处理完之后再 await commit()。',
  'aiokafka-idempotence': '设置 enable_idempotence=True，它会同时启用 acks="all"。',
  'aiokafka-deserializer':
    '在消费循环里反序列化，不要放在 value_deserializer 里。只针对这一条消息捕获异常，把它发往死信 topic，再提交。',
  'sarama-consume-loop': '在循环里调用 ConsumerGroup.Consume()。每次 rebalance 时它都会返回。',
  'sarama-close': '收到 SIGTERM 后先停止接收消息，再调用生产者的 Close() 并等待它返回。',
  'sarama-idempotence':
    '设置 Producer.Idempotent = true、Producer.RequiredAcks = sarama.WaitForAll 和 Net.MaxOpenRequests = 1。',
  'kafka-go-fetch': '把 ReadMessage() 换成 FetchMessage()，处理完之后再调用 CommitMessages()。',
  'kafkajs-auto-resolve':
    '如果 eachBatch 可能提前返回，请设置 eachBatchAutoResolve: false，每处理完一条消息就调用 resolveOffset()。',
  'kafkajs-heartbeat':
    '处理函数运行期间，kafkajs 不会发送心跳。请在 eachBatch 里每处理完一条消息就 await heartbeat()。',
  'kafkajs-crash':
    '如果是消费者崩溃了，请监听 consumer.events.CRASH，在 payload.restart 为 false 时退出进程。kafkajs 并非遇到任何错误都会重启。如果是处理函数卡住了，请给其中的调用设置超时。',
  'platformatic-resume':
    "给 consume() 传入 mode: 'committed' 和 autocommit: false，处理完之后再 await message.commit()。",
  'platformatic-idempotence':
    '创建生产者时设置 idempotent: true，并且等上一次 send() 完成后再发起下一次。在 2.12.1 版本中，并发发送仍可能写入重复消息。如果你的代码会重发失败的消息，请在该 topic 的消费端按 id 去重。',
  'java-transaction':
    '在事务里写入输出，并用 sendOffsetsToTransaction(offsets, consumer.groupMetadata()) 提交 offset。',
  'streams-exactly-once': '设置 processing.guarantee=exactly_once_v2。',
};
