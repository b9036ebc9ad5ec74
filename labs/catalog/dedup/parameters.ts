/** The lab's parameters. Together they describe one redelivery. Without any, the lab searches all strategies. */

import { DAY_MS } from '@mqlab/core/support/units.ts';
import type { LabParameters, ValuesOf } from '../../kit/parameters/parameter.ts';

export const PARAMETERS = {
  strategy: {
    about: {
      en: 'How the consumer deduplicates. expiring-mark is check-process-set with a TTL on the id in Redis.',
      zh: '消费者的去重方案。expiring-mark 就是给 Redis 里的 ID 加了 TTL 的 check-process-set。',
    },
    choices: [
      'insert',
      'look-up-then-insert',
      'upsert',
      'upsert-add',
      'redis-set-per-record',
      'redis-set-latest',
      'redis-set-if-newer',
      'check-process-set',
      'expiring-mark',
      'check-set-process',
      'set-nx-first',
      'set-nx-after',
      'set-nx-lease',
      'unique-apart',
      'unique',
      'inbox-then-outside',
      'outbox',
    ],
    default: 'expiring-mark',
  },
  'crash-at': {
    about: {
      en: 'Where the consumer fails: after it polls, looks up the id, stores the id (the mark), writes the effect or commits a database transaction, or before its offset commit.',
      zh: '消费者在哪一步出故障：拉取后、查询 ID 后、写入 ID（去重标记）后、写入业务后、提交数据库事务后，或提交 offset 前。',
    },
    choices: ['after-poll', 'after-check', 'after-mark', 'after-effect', 'after-transaction', 'before-commit'],
    default: 'before-commit',
  },
  fault: {
    about: {
      en: 'A crash kills the consumer. After a pause, such as a long GC, it continues with a record that it no longer owns.',
      zh: 'crash 是消费者宕机。pause 是暂停（比如长时间 GC），恢复后它会继续处理已经不归它的消息。',
    },
    choices: ['crash', 'pause'],
    default: 'crash',
  },
  consumers: {
    about: {
      en: 'Consumers that take over the partition in turn. All but the last fail. A single one fails once, and restarts or resumes.',
      zh: '依次接手分区的消费者数，除最后一个外都会出故障。只有一个时，它故障一次后重启或恢复。',
    },
    min: 1,
    max: 16,
    default: 2,
  },
  ttl: {
    about: {
      en: 'How long Redis keeps the mark of expiring-mark, or the lease of set-nx-lease.',
      zh: 'expiring-mark 的去重标记或 set-nx-lease 的租约在 Redis 里保留多久。',
    },
    unit: 'ms',
    min: 1,
    max: 30 * DAY_MS,
    default: 10_000,
  },
  'redelivery-delay': {
    about: {
      en: 'The time from a fault to the next delivery of the record, up to Kafka’s default retention.',
      zh: '从故障到消息被重新投递的时间，上限是 Kafka 默认的保留时长。',
    },
    unit: 'ms',
    min: 1,
    max: 7 * DAY_MS,
    // Kafka's default session timeout.
    default: 45_000,
  },
} as const satisfies LabParameters;

export type Values = ValuesOf<typeof PARAMETERS>;
export type StrategyName = Values['strategy'];
export type CrashPoint = Values['crash-at'];
