/** The lab's parameters: the planner's workload, with the names and defaults of `mqlab capacity`. */
import { type CapacityInputs, PLAN_INPUTS } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { COMPRESSIONS } from '@mqlab/bench/capacity/model/constants.ts';
import { DAY_MS, DAY_SECONDS } from '@mqlab/core/support/units.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { type LabParameters, type ParameterValues, withDefaults } from '../../kit/parameters/parameter.ts';

export const PARAMETERS = {
  users: { about: { en: 'Daily active users.', zh: '日活用户数。' }, min: 1, max: 1e10, default: PLAN_INPUTS.users },
  'messages-per-user': {
    about: { en: 'Messages per user and day.', zh: '每个用户每天的消息数。' },
    unit: 'number',
    min: 1,
    max: 100_000,
    default: PLAN_INPUTS.messagesPerUser,
  },
  'messages-per-second': {
    about: { en: 'The average load in messages, instead of users.', zh: '按条数给出的平均负载，代替用户数。' },
    unit: 'records/s',
    min: 1,
    max: 1e8,
  },
  ingress: {
    about: { en: 'The average load in bytes, instead of users.', zh: '按字节给出的平均负载，代替用户数。' },
    unit: 'bytes/s',
    min: 1e3,
    max: 1e11,
  },
  bytes: {
    about: { en: 'The size of one message.', zh: '单条消息的大小。' },
    unit: 'bytes',
    min: 1,
    max: 1e7,
    default: PLAN_INPUTS.recordBytes,
  },
  'peak-factor': {
    about: {
      en: `The peak divided by the average. Unless it is set, it is ${PLAN_INPUTS.peakFactor} for a load in users, and otherwise 1.`,
      zh: `峰值与均值之比。不设置时，按用户数给出的负载取 ${PLAN_INPUTS.peakFactor}，其他取 1。`,
    },
    unit: 'number',
    min: 1,
    max: 1000,
  },
  replicas: { about: { en: 'The replication factor.', zh: '副本数。' }, min: 1, max: 9, default: PLAN_INPUTS.replicas },
  retention: {
    about: { en: 'How long messages are kept.', zh: '消息的保留时间。' },
    unit: 'ms',
    min: 60_000,
    max: 3650 * DAY_MS,
    default: PLAN_INPUTS.retentionSeconds * 1000,
  },
  compression: {
    about: { en: 'The compression type of the producers.', zh: '生产者的压缩算法。' },
    choices: COMPRESSIONS,
    default: PLAN_INPUTS.compression,
  },
  'consumer-groups': {
    about: { en: 'Consumer groups that each read every message.', zh: '消费者组的个数，每个组都读全部消息。' },
    min: 0,
    max: 1000,
    default: PLAN_INPUTS.consumerGroups,
  },
  'consumer-ms-per-record': {
    about: {
      en: 'The processing time per record. Unless it is set, only the cost of fetching counts.',
      zh: '每条消息的处理时间。不设置时只计拉取的开销。',
    },
    unit: 'ms',
    min: 0.01,
    max: 30_000,
  },
  lag: {
    about: { en: 'The consumer lag that the page cache must cover.', zh: '页缓存需要覆盖的消费延迟。' },
    unit: 'ms',
    min: 1000,
    max: 7 * DAY_MS,
    default: PLAN_INPUTS.lagSeconds * 1000,
  },
  'target-utilization': {
    about: { en: 'The share of each resource to use at peak.', zh: '峰值时每种资源的目标利用率。' },
    unit: 'share',
    min: 0.1,
    max: 1,
    default: PLAN_INPUTS.targetUtilization,
  },
} as const satisfies LabParameters;

const RATES = ['ingress', 'messages-per-second'];

/** Whether the load is given as a rate, and not in users. */
export const hasRate = (given: ParameterValues): boolean => RATES.some((name) => name in given);

/** @throws UsageError if the load is given in two ways. */
export function inputsOf(given: ParameterValues): CapacityInputs {
  const loads = [...RATES, 'users', 'messages-per-user'].filter((name) => name in given);
  if (hasRate(given) && loads.length > 1)
    throw new UsageError(`${loads[0]} and ${loads[1]} both give the load. Use one of them`);
  const values = withDefaults(PARAMETERS, given);
  const perSecond = values.ingress === undefined ? values['messages-per-second'] : values.ingress / values.bytes;
  return {
    ...PLAN_INPUTS,
    // The model uses only the product of these two.
    users: perSecond === undefined ? values.users : 1,
    messagesPerUser: perSecond === undefined ? values['messages-per-user'] : perSecond * DAY_SECONDS,
    recordBytes: values.bytes,
    peakFactor: values['peak-factor'] ?? (perSecond === undefined ? PLAN_INPUTS.peakFactor : 1),
    replicas: values.replicas,
    retentionSeconds: values.retention / 1000,
    compression: values.compression,
    consumerGroups: values['consumer-groups'],
    consumerMsPerRecord: values['consumer-ms-per-record'] ?? null,
    lagSeconds: values.lag / 1000,
    targetUtilization: values['target-utilization'],
  };
}
