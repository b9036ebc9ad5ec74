/** FastStream 0.6 and later, which has `ack_policy`. A subscriber gets the plain message. */
import { KAFKA, RABBITMQ } from '../broker-terms.ts';
import type { Framework } from './framework.ts';

const log = /FastStream app start/;

export const faststream: Framework = {
  id: 'faststream',
  name: 'FastStream',
  command: /(^|[\s/])faststream\s+run\s/,
  dependency: /\bfaststream\b/i,
  transports: [
    {
      broker: RABBITMQ,
      client: 'FastStream RabbitBroker',
      library: /aio-pika/,
      log,
      advice: [
        {
          id: 'faststream-nack',
          causes: ['rejected', 'automatic-ack', 'early-ack', 'never-settled', 'unawaited-failure', 'gave-up'],
          fix: 'Give the subscriber ack_policy=AckPolicy.NACK_ON_ERROR, finish the work before it returns, and let transient errors escape. Raise RejectMessage for the others. The default policy rejects a message after any error, without requeue.',
          fixZh:
            '给 subscriber 设置 ack_policy=AckPolicy.NACK_ON_ERROR，在它返回前处理完业务，临时错误直接抛出，其他错误改抛 RejectMessage。默认策略遇到任何异常都会拒绝消息，且不重新入队。',
          remainder: {
            given: 'requeues',
            fix: 'Finish the work before the subscriber returns, and let transient errors escape. Raise RejectMessage only for a message that cannot succeed.',
            fixZh: '在 subscriber 返回前处理完业务，临时错误直接抛出。只对无法处理的消息抛出 RejectMessage。',
          },
        },
        {
          id: 'faststream-reject',
          causes: ['requeue-loop', 'poison'],
          fix: 'NACK_ON_ERROR also requeues a message that cannot be decoded or validated. In the consume_scope() of a middleware, catch that error and raise RejectMessage. To keep such messages, give the RabbitQueue an x-dead-letter-exchange argument.',
          fixZh:
            'NACK_ON_ERROR 也会让无法解码或校验失败的消息重新入队。请在中间件的 consume_scope() 里捕获这类异常，改为抛出 RejectMessage。要保留这些消息，请给 RabbitQueue 加上 x-dead-letter-exchange 参数。',
        },
      ],
    },
    {
      broker: KAFKA,
      client: 'FastStream KafkaBroker',
      library: /aiokafka|confluent-kafka-python/,
      log,
      wire: /^faststream-\d/,
      advice: [
        {
          id: 'faststream-group',
          causes: ['resumed-late', 'offset-reset', 'no-offset', 'never-commits'],
          fix: 'Give the subscriber a group_id and auto_offset_reset="earliest". Without a group, FastStream commits no offsets.',
          fixZh:
            '给 subscriber 设置 group_id 和 auto_offset_reset="earliest"。没有消费者组时，FastStream 不会提交 offset。',
          remainder: {
            given: 'acks',
            fix: 'Give the subscriber auto_offset_reset="earliest", and keep its group the same across restarts.',
            fixZh: '给 subscriber 设置 auto_offset_reset="earliest"，并且重启前后要使用同一个消费者组。',
          },
        },
        {
          id: 'faststream-commit',
          causes: [
            'auto-commit',
            'early-commit',
            'commit-first',
            'shutdown-commit',
            'rebalance-commit',
            'passed-uncommitted',
            'unawaited-failure',
            'gave-up',
          ],
          fix: 'Give the subscriber a group_id and ack_policy=AckPolicy.NACK_ON_ERROR, finish the work before it returns, and let transient errors escape. Dead-letter a record that cannot succeed. The default policy commits on a timer, whether or not the work has succeeded.',
          fixZh:
            '给 subscriber 设置 group_id 和 ack_policy=AckPolicy.NACK_ON_ERROR，在它返回前处理完业务，临时错误直接抛出，无法处理的消息转入死信。默认策略是定时提交，不管业务是否成功。',
          remainder: {
            given: 'acks',
            fix: 'Finish the work before the subscriber returns, and let transient errors escape. Only ack_policy=AckPolicy.NACK_ON_ERROR then retries the record. Dead-letter one that cannot succeed.',
            fixZh:
              '在 subscriber 返回前处理完业务，临时错误直接抛出。只有 ack_policy=AckPolicy.NACK_ON_ERROR 才会重试这条消息。无法处理的消息转入死信。',
          },
        },
        {
          id: 'faststream-skip',
          causes: ['poison', 'tombstone'],
          fix: 'NACK_ON_ERROR also retries a record that cannot be decoded or validated. In the consume_scope() of a middleware, catch that error and raise RejectMessage, which commits the record. To keep it, publish it to a dead-letter topic first.',
          fixZh:
            'NACK_ON_ERROR 也会不断重试无法解码或校验失败的消息。请在中间件的 consume_scope() 里捕获这类异常，改为抛出 RejectMessage，它会提交这条消息。要保留它，请先发往死信 topic。',
        },
      ],
    },
  ],
};
