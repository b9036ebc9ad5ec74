/** The backlogs whose forecasts are compared with real drains. Clients keep their defaults, except for `settings`. */
export interface Traffic {
  readonly partitions: number;
  readonly records: number;
  readonly perSecond: number;
  /** Makes the traffic uneven: the seconds of average traffic that have been sent by a time. */
  readonly shape?: (seconds: number) => number;
  readonly ms: number;
  /** The share of the backlog whose keys belong to partition 0, beyond its even share. */
  readonly skew?: number;
  readonly hotKey?: number;
  /** The backlog is written in transactions, of which every fourth aborts. New records have none. */
  readonly isTransactional?: boolean;
  readonly ageSeconds?: number;
  readonly bytes?: number;
  /** The handler never finishes this record. */
  readonly poison?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

export interface Case {
  readonly client: 'java' | 'librdkafka';
  readonly consumers: number;
  readonly topics: readonly Traffic[];
  readonly settings?: readonly string[];
  /** It is applied as soon as the forecast is printed. */
  readonly remedy?: readonly [name: 'consumers' | 'queues' | 'fan-out', size: number];
  /** The first consumer takes this many times as long per record. Only for Java. */
  readonly slowdown?: number;
  /** The consumers wait until each record is this old. Only for librdkafka. */
  readonly delaySeconds?: number;
  /** For a case that a short sample cannot predict. Times are in seconds from the start of the traffic. */
  readonly history?: {
    readonly status: 'draining' | 'never' | 'delayed';
    readonly consumersAt: number;
    /** The start of the command, which then samples for 30 s. */
    readonly forecastAt: number;
    readonly endsBy: number;
  };
}

const SEGMENTS = { 'segment.bytes': '1048576' };
const SMALL_POLLS = ['max.poll.records=50'];

const BURST_SECONDS = 3;

function bursts(period: number): Traffic['shape'] {
  return (seconds) => period * (Math.floor(seconds / period) + Math.min(1, (seconds % period) / BURST_SECONDS));
}

/** A day lasts 80 s, with its peak of 27 records per second at 20 s, and 3 at 60 s. The consumers process 20. */
function daily(forecastAt: number): Case {
  const radian = 80 / (2 * Math.PI);
  const shape = (seconds: number): number => seconds + 0.8 * radian * (1 - Math.cos(seconds / radian));
  return {
    client: 'librdkafka',
    consumers: 2,
    topics: [{ partitions: 2, records: 0, perSecond: 15, shape, ms: 100 }],
    history: { status: 'draining', consumersAt: 105, forecastAt, endsBy: 570 },
  };
}

export const CASES: Readonly<Record<string, Case>> = {
  'rare-commits': { client: 'java', consumers: 2, topics: [{ partitions: 4, records: 9000, perSecond: 8, ms: 45 }] },
  even: { client: 'java', consumers: 3, topics: [{ partitions: 3, records: 27_000, perSecond: 100, ms: 10 }] },
  uneven: {
    client: 'librdkafka',
    consumers: 2,
    topics: [{ partitions: 5, records: 7000, perSecond: 20, ms: 20, skew: 0.5 }],
  },
  'hot-key': {
    client: 'librdkafka',
    consumers: 4,
    topics: [{ partitions: 4, records: 8000, perSecond: 30, ms: 20, hotKey: 0.4 }],
  },
  'two-topics': {
    client: 'java',
    consumers: 2,
    settings: ['group.protocol=consumer'],
    topics: [
      { partitions: 3, records: 14_000, perSecond: 30, ms: 10 },
      { partitions: 2, records: 6000, perSecond: 0, ms: 10 },
    ],
  },
  'two-handlers': {
    client: 'java',
    consumers: 2,
    settings: SMALL_POLLS,
    topics: [
      { partitions: 2, records: 16_000, perSecond: 20, ms: 5, bytes: 1000 },
      { partitions: 2, records: 8000, perSecond: 10, ms: 20, bytes: 1000 },
    ],
  },
  transactions: {
    client: 'librdkafka',
    consumers: 2,
    topics: [{ partitions: 2, records: 8000, perSecond: 40, ms: 20, isTransactional: true }],
  },
  'more-consumers': {
    client: 'librdkafka',
    consumers: 2,
    remedy: ['consumers', 4],
    topics: [{ partitions: 6, records: 14_000, perSecond: 40, ms: 20 }],
  },
  queues: {
    client: 'java',
    consumers: 2,
    settings: SMALL_POLLS,
    remedy: ['queues', 8],
    topics: [{ partitions: 2, records: 20_000, perSecond: 40, ms: 30, hotKey: 0.1 }],
  },
  'fan-out': {
    client: 'java',
    consumers: 2,
    settings: SMALL_POLLS,
    remedy: ['fan-out', 12],
    topics: [{ partitions: 2, records: 22_000, perSecond: 60, ms: 30, skew: 0.6 }],
  },
  'java-transactions': {
    client: 'java',
    consumers: 3,
    settings: ['isolation.level=read_committed', 'max.poll.records=100'],
    topics: [{ partitions: 7, records: 9000, perSecond: 25, ms: 30, isTransactional: true }],
  },
  'retention-ms': {
    client: 'java',
    consumers: 1,
    topics: [
      {
        partitions: 1,
        records: 40_000,
        perSecond: 0,
        ms: 10,
        bytes: 1000,
        ageSeconds: 60,
        configs: { ...SEGMENTS, 'retention.ms': '130000' },
      },
    ],
  },
  'poison-only-consumer': {
    client: 'java',
    consumers: 1,
    topics: [{ partitions: 1, records: 9000, perSecond: 30, ms: 20, poison: 60 }],
  },
  poison: {
    client: 'librdkafka',
    consumers: 3,
    topics: [{ partitions: 3, records: 9000, perSecond: 30, ms: 20, poison: 60 }],
  },
  'daily-peak': daily(245),
  'daily-trough': daily(285),
  'bursts-drain': {
    client: 'librdkafka',
    consumers: 2,
    topics: [{ partitions: 2, records: 0, perSecond: 14, shape: bursts(45), ms: 100 }],
    history: { status: 'draining', consumersAt: 105, forecastAt: 186, endsBy: 500 },
  },
  'bursts-never': {
    client: 'java',
    consumers: 2,
    settings: SMALL_POLLS,
    topics: [{ partitions: 2, records: 0, perSecond: 24, shape: bursts(50), ms: 100 }],
    history: { status: 'never', consumersAt: 0, forecastAt: 208, endsBy: 440 },
  },
  'slow-member': {
    client: 'java',
    consumers: 4,
    settings: ['max.poll.records=10'],
    slowdown: 3,
    topics: [{ partitions: 4, records: 3400, perSecond: 4, ms: 100 }],
    history: { status: 'draining', consumersAt: 0, forecastAt: 45, endsBy: 500 },
  },
  delay: {
    client: 'librdkafka',
    consumers: 2,
    delaySeconds: 60,
    topics: [{ partitions: 2, records: 0, perSecond: 10, ms: 5 }],
    history: { status: 'delayed', consumersAt: 0, forecastAt: 150, endsBy: 300 },
  },
};
