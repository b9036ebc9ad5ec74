/**
 * Test inputs for every measured claim. The values are invented or recorded. `passing` gives the expected verdict of
 * every claim of a lab, and each flip changes only what its claim measures.
 */
import { EXAMPLE_INPUTS } from '@mqlab/bench/capacity/estimate/inputs.ts';
import { RECORDED_VALIDATION } from '@mqlab/bench/capacity/validation/recorded.ts';
import alternatives from '../../catalog/alternatives/recorded.json' with { type: 'json' };
import wakeups from '../../catalog/blocking-queue/recorded.json' with { type: 'json' };
import routing from '../../catalog/rabbitmq-routing/recorded.json' with { type: 'json' };
import transactions from '../../catalog/rocketmq-transactions/recorded.json' with { type: 'json' };
import { measured } from '../figures.ts';

/** Replaces the value at each path. A path separates keys with `/`. */
export type Change = Readonly<Record<string, unknown>>;

interface LabValues {
  readonly passing: unknown;
  /** By claim id, followed by the aspect if the claim has one. Each change must make the verdict differ. */
  readonly flips: Readonly<Record<string, readonly Change[]>>;
  /** Changes that must make the verdict inconclusive, which skips a timed claim. */
  readonly noisy?: Readonly<Record<string, Change>>;
  /** Changes that must skip the claim. */
  readonly skipped?: Readonly<Record<string, Change>>;
}

const exact = (value: number): { value: number } => ({ value });
const range = (min: number, value: number, max: number): Record<string, number> => ({ min, value, max });
const outage = (unavailableMs: number): unknown => ({ outage: { unavailableMs, lost: 0 } });
const leave = (moved: number, interrupted: number): unknown => ({ moved, needed: 2, interrupted });
const reset = (setting: string, began: string): unknown => ({ title: `mqlab: ${setting}`, cells: { none: { began } } });
const tenant = (bytesPerSecond: number): unknown => ({ marketing: { bytesPerSecond, failed: 0 } });
const round = { roundRobin: 8, byKey: 5, moreConsumers: 1, largerPolls: 15 };

function queue(name: string, rate: number, p50Ms: number): unknown {
  const topics = [64, 256, 1_000].map((count) => ({ topics: count, recordsPerSecond: [100], missed: null }));
  const crash = { confirmed: 100, lost: 0, twice: 0 };
  return { name, title: name, recordsPerSecond: [rate], latency: { p50Ms }, topics, crash };
}

function eachQueue(path: string, values: readonly unknown[]): Change {
  return Object.fromEntries(values.map((value, at) => [`systems/${at}/${path}`, value]));
}

const capacityCases = RECORDED_VALIDATION.runs.at(-1)!.cases;

/** Makes the measurements of one quantity a multiple of their predictions. */
function offBy(factor: number, quantity: string, downMin = 0): Change {
  return Object.fromEntries(
    capacityCases.flatMap(({ setup, predicted }, at) =>
      setup.quantity === quantity && setup.down >= downMin
        ? [[`validation/cases/${at}/measured`, predicted * factor]]
        : [],
    ),
  );
}

export const VALUES: Readonly<Record<string, LabValues>> = {
  acks: {
    passing: {
      waitsAsSaid: true,
      cost: {
        'rate.three.0': exact(4),
        'rate.three.all': exact(1),
        'p50.three.0': exact(1),
        'p50.three.all': exact(3),
      },
    },
    flips: {
      C25: [{ waitsAsSaid: false }],
      C30: [{ 'cost/p50.three.all': exact(0.5) }],
    },
    noisy: { C30: { 'cost/rate.three.all': range(1, 4, 8) } },
    skipped: { C30: { 'cost/rate.three.all': exact(4) } },
  },
  alternatives: {
    passing: alternatives.systems,
    flips: {
      C135: [{ 'node/result/pool.before/lost': 0, 'node/result/pool.after/lost': 0 }],
      C136: [
        { 'redis/result/stream.before/stuck': 1 },
        { 'redis/result/pubsub.before/lost': 0, 'redis/result/brpop.before/lost': 0 },
      ],
      C137: [
        { 'redis/result/stream.always/lost': 1 },
        { 'redis/result/blmove.default/lost': 0, 'redis/result/stream.default/lost': 0 },
      ],
      C138: [{ 'postgres/result/transaction.after/duplicated': 1 }, { 'postgres/result/table.after/duplicated': 0 }],
    },
  },
  'auto-commit': {
    passing: { mqlab: 4_800 },
    flips: { C61: [{ mqlab: undefined }] },
    noisy: { C61: { mqlab: 18_000 } },
  },
  backlog: {
    passing: [round],
    flips: {
      'C76 round robin': [{ '0/roundRobin': 1 }],
      'C76 by key': [{ '0/byKey': 1 }],
      'C77 consumers alone': [{ '0/moreConsumers': 9 }],
      'C77 partitions and consumers': [{ '0/roundRobin': 1 }],
      'C77 larger polls': [{ '0/largerPolls': 1 }],
    },
    noisy: { 'C76 by key': { 1: { ...round, byKey: 1 }, 2: { ...round, byKey: 1.1 } } },
  },
  'blocking-queue': {
    passing: wakeups.systems.java,
    flips: { C170: [{ 'result/blocked/notify/3': [] }], C171: [{ 'result/deliveries/signal': 2 }] },
  },
  capacity: {
    passing: {
      inputs: EXAMPLE_INPUTS,
      figures: { 'partitions-4-ratio': measured(1, 'ratio') },
      validation: { basis: 'recorded', cases: capacityCases },
    },
    flips: {
      C80: [{ 'inputs/users': 5e6 }],
      C81: [{ 'inputs/retentionSeconds': 365 * 86_400 }],
      C82: [{ 'inputs/recordBytes': 4_096 }],
      C83: [{ 'inputs/lagSeconds': 1 }],
      C84: [{ 'figures/partitions-4-ratio/value': 0.1 }],
      C85: [offBy(2, 'ingress'), offBy(1.2, 'ingress'), offBy(1.2, 'ingress', 1)],
      C86: [offBy(1.4, 'rebuild'), offBy(0.7, 'drain')],
      C87: [offBy(1.1, 'disk')],
    },
    noisy: {
      C84: { 'figures/partitions-4-ratio/value': 0.1, 'figures/others-per-core': measured(0.8, 'ratio') },
      C86: { 'validation/cases': [] },
    },
  },
  delivery: {
    passing: Object.fromEntries(['none', 'leader', 'all'].map((acks) => [acks, { beforeCommit: 5, afterCommit: 0 }])),
    flips: { C190: [{ 'all/beforeCommit': 0 }, { 'leader/afterCommit': 1 }] },
  },
  'duplicate-write': {
    passing: { copies: 1, told: 'ok' },
    flips: { C32: [{ copies: 2 }, { copies: 0 }] },
    noisy: { C32: { told: 'nothing' } },
  },
  expiry: {
    passing: {
      rows: [reset('default', 'end'), reset('earliest', 'first left'), reset('none', 'error')],
      files: ['0.log', '0.index', '7.log', '7.index'],
    },
    flips: {
      C63: [0, 2].map((row) => ({ [`rows/${row}/cells/none/began`]: 'first left' })),
      C192: [{ files: ['0.log'] }],
    },
    noisy: { C63: { 'rows/0/cells/none/began': 'nothing' } },
  },
  frameworks: {
    passing: { shown: [{ framework: 'nestjs', what: 'events', held: true }], recorded: null },
    flips: { C96: [{ 'shown/0/held': false }] },
    skipped: { C96: { shown: [] } },
  },
  'high-availability': {
    passing: {
      mqlab: outage(9_000),
      kafka: outage(9_000),
      'rabbitmq-quorum': outage(200),
      'rabbitmq-classic': outage(24_000),
      'rabbitmq-unasked': { outage: { unavailableMs: 24_000, lost: 1_000 } },
    },
    flips: {
      C46: [{ mqlab: outage(24_000) }, { 'mqlab/outage/lost': 1 }, { kafka: outage(24_000) }],
      C94: [{ 'rabbitmq-classic': outage(200) }, { 'rabbitmq-quorum': outage(24_000) }],
      C114: [{ 'rabbitmq-unasked/outage/lost': 0 }, { 'rabbitmq-classic/outage/lost': 1 }],
      C115: [{ 'rabbitmq-classic': outage(200) }, { 'rabbitmq-quorum': outage(24_000) }],
    },
  },
  ordering: {
    passing: {
      queues: 8,
      speedUp: exact(6),
      workload: { throughput: 900, predicted: 900, outOfOrder: 0, isAsPredicted: true },
    },
    flips: { C75: [{ speedUp: range(0.9, 1, 1.1) }], 'C75 model': [{ 'workload/isAsPredicted': false }] },
    noisy: { C75: { speedUp: range(1, 1.5, 2) } },
  },
  'partition-growth': {
    passing: { hashedPercent: 100, keylessPartitions: 1, partitions: 4, isRoundRobin: { mqlab: false, kafkajs: true } },
    flips: {
      C13: [{ hashedPercent: 50 }, { keylessPartitions: 4 }],
      C193: [{ 'isRoundRobin/mqlab': true }, { 'isRoundRobin/kafkajs': false }],
    },
  },
  poison: {
    passing: {
      stalled: {
        brokersUp: 3,
        replicasBehind: 0,
        members: 1,
        state: 'Stable',
        trend: 'stuck',
        warnings: ['stuck'],
        lag: 40,
      },
      lastLag: 0,
    },
    flips: { C95: [{ 'stalled/warnings': [] }, { lastLag: 40 }] },
  },
  'producer-road': {
    passing: {
      simulated: {
        offsets: [
          [0, 1],
          [0, 1],
        ],
        sought: [0, 4, 3, 5].map((offset) => ({ to: 'an offset', offset, value: `parcel ${offset}` })),
        byRule: [['express 1'], ['letter 2']],
        path: 'interceptor serializer partitioner accumulator sender broker interceptor callback'
          .split(' ')
          .map((stage) => ({ stage })),
        lingered: [
          { lingerMs: 0, requests: 500 },
          { lingerMs: 5, requests: 100 },
        ],
        defaultRequests: 100,
        retry: { sent: 2, stored: 1 },
        buffer: { bytes: 10, through: 100 },
      },
      rates: {
        'rate.memory-32': exact(100),
        'rate.memory-64': exact(100),
        'rate.callback': exact(100),
        'rate.sync': exact(1),
      },
    },
    flips: {
      C10: [{ 'simulated/offsets/1': [2, 3] }],
      C11: [{ 'simulated/sought/1/value': 'parcel 9' }, { 'simulated/sought': [] }],
      C14: [{ 'simulated/byRule/1': ['express 2'] }, { 'simulated/byRule/0': [] }],
      C16: [{ 'simulated/sought/2/offset': 2 }],
      C20: [{ 'simulated/path/1/stage': 'partitioner' }],
      C21: [{ 'simulated/lingered/1/requests': 500 }, { 'simulated/defaultRequests': 500 }],
      C22: [{ 'rates/rate.memory-64': exact(200) }],
      C23: [{ 'rates/rate.sync': exact(100) }],
      C24: [{ 'simulated/retry/stored': 2 }, { 'simulated/buffer/through': 10 }],
    },
    noisy: { C22: { 'rates/rate.memory-64': range(90, 160, 200) } },
  },
  'rabbitmq-routing': {
    passing: routing.systems.rabbitmq,
    flips: {
      C145: [{ 'result/unroutable/none/isInLateQueue': true }],
      C146: [{ 'result/processed/activeRetry/quorum': [1, 3, 2, 4] }],
      C147: [
        { 'result/processed/requeueOne/classic': [1, 3, 4, 2], 'result/processed/requeueOne/quorum': [1, 3, 4, 2] },
      ],
    },
  },
  rebalance: {
    passing: {
      roundrobin: leave(4, 2),
      sticky: leave(2, 4),
      'cooperative-sticky': leave(2, 0),
      'served-uniform': leave(2, 0),
    },
    flips: { C64: [{ 'sticky/moved': 4 }, { 'cooperative-sticky/interrupted': 4 }] },
  },
  replication: {
    passing: {
      leaderServes: true,
      lagHolds: true,
      watermarkHolds: true,
      returnHolds: true,
      isSpread: true,
      quorumHolds: true,
      elections: { count: 14, asSaid: 14 },
      outages: [{ ending: 'kill', sessionMs: 9_000, target: 'sim', ms: 8_600 }],
      leaderSearch: { idleMs: 10_000, otherPeers: 0, staleRequests: 1, isDelivered: true },
    },
    flips: {
      C40: [{ leaderServes: false }],
      C41: [{ lagHolds: false }],
      C42: [{ watermarkHolds: false }],
      C43: [{ returnHolds: false }],
      C44: [{ 'elections/asSaid': 13 }],
      C45: [{ isSpread: false }],
      C46: [{ 'outages/0/ms': 15_000 }, { 'outages/0/ending': 'stop' }],
      C47: [{ quorumHolds: false }],
      C191: [{ 'leaderSearch/otherPeers': 1 }],
    },
    noisy: { C46: { 'outages/0/target': 'local', 'outages/0/ms': 20_000 }, C191: { 'leaderSearch/staleRequests': 0 } },
  },
  'rocketmq-transactions': {
    passing: transactions.systems.rocketmq,
    flips: {
      C140: [{ 'result/orders/database/after/copies': 0 }, { 'result/orders/database/before/copies': 1 }],
      C141: [{ 'result/orders/nobody/before/isDiscarded': false, 'result/orders/nobody/after/isDiscarded': false }],
      C142: [
        { 'result/listeners/concurrent/processed': [1, 2, 3, 4] },
        { 'result/listeners/orderly/processed': [1, 3, 4, 2] },
      ],
      C143: [{ 'result/listeners/limited/processed': [1] }],
    },
    noisy: { C140: { 'result/orders/database/after/isChecked': false } },
  },
  storage: {
    passing: {
      isInMemory: false,
      segments: [0, 7, 14].map((firstOffset) => ({
        name: `${firstOffset}`.padStart(20, '0'),
        hasIndexes: true,
        firstOffset,
      })),
      figures: {
        'index.step': exact(4_320),
        'index.wrong': exact(0),
        'index.batch': exact(864),
        'lookup.bytes.whole': exact(18e6),
        'lookup.bytes.names': exact(2e6),
        'lookup.bytes.index': exact(13e3),
        'disk.write.seq.device': exact(500e6),
        'disk.write.random.device': exact(150e6),
        'disk.write.random.each': exact(30e6),
        'disk.write.random.cache': exact(700e6),
        'bare.cpu.copy': exact(0.5),
        'bare.cpu.sendfile': exact(0.1),
        'fetch.share.sendfile': exact(99),
        'fetch.cpu.copy': exact(0.7),
        'fetch.cpu.sendfile': exact(0.3),
        'writes.rate': exact(2.3e6),
      },
    },
    flips: {
      C50: [{ 'segments/1/firstOffset': 8 }, { 'segments/0/hasIndexes': false }, { segments: [] }],
      C51: [{ 'figures/index.step': exact(864) }, { 'figures/index.wrong': exact(1) }],
      C52: [{ 'figures/lookup.bytes.index': exact(2e6) }],
      C56: [{ 'figures/fetch.cpu.copy': exact(0.3) }, { 'figures/fetch.share.sendfile': exact(0) }],
    },
    noisy: { C56: { 'figures/fetch.cpu.copy': range(0.2, 0.35, 0.7) } },
    skipped: { C55: { isInMemory: true }, C56: { sendfileSkipped: 'no sendfile' }, C57: {}, C58: {} },
  },
  'client-defaults': {
    passing: ['yes', 'no'].map((is) => ({ consumerLoses: is, producerLoses: is, producerDuplicates: is })),
    flips: {
      C117: [{ '0/consumerLoses': 'no' }, { '1/consumerLoses': 'yes' }],
      C118: [{ '0/producerLoses': 'no' }],
      C119: [{ '0/producerDuplicates': 'no' }],
    },
  },
  'hot-partition': {
    passing: { hottestKey: 0.05, byPartitions: [{ partitions: 96, busiest: 0.07 }] },
    flips: { C105: [{ 'byPartitions/0/busiest': 0.011 }] },
  },
  'large-messages': {
    passing: {
      brokerOnly: 'rejected by the producer',
      producerAndBroker: 'delivered',
      producerAndTopic: 'delivered',
      compressedOnly: 'rejected by the producer',
      compressedText: 'delivered',
      compressedScan: 'rejected by the broker',
      chunksCommitEach: 'lost',
      chunksCommitLast: 'delivered',
    },
    flips: {
      C176: [{ brokerOnly: 'delivered' }],
      C177: [{ producerAndTopic: 'not replicated' }, { producerAndTopic: 'lost' }],
      C178: [{ compressedOnly: 'delivered', compressedScan: 'delivered' }, { compressedText: 'lost' }],
      C179: [{ chunksCommitEach: 'delivered' }, { chunksCommitLast: 'lost' }],
    },
  },
  'schema-evolution': {
    passing: {
      addOptional: { acceptedBy: ['BACKWARD', 'FULL_TRANSITIVE'], oldConsumer: 'correct', newConsumer: 'correct' },
      addRequired: { acceptedBy: [], oldConsumer: 'correct', newConsumer: 'fails' },
      twoSteps: { acceptedBy: ['BACKWARD'], oldConsumer: 'correct', newConsumer: 'fails' },
      rename: { acceptedBy: ['BACKWARD', 'FULL_TRANSITIVE'], oldConsumer: 'wrong amount', newConsumer: 'correct' },
    },
    flips: {
      C172: [{ 'rename/oldConsumer': 'correct' }],
      C173: [{ 'addRequired/newConsumer': 'correct' }, { 'addOptional/oldConsumer': 'fails' }],
      C174: [{ 'twoSteps/acceptedBy': [] }, { 'twoSteps/newConsumer': 'correct' }],
      C175: [{ 'rename/acceptedBy': ['BACKWARD'] }],
    },
  },
  security: {
    passing: {
      access: {
        tls: { stranger: true },
        sasl: { network: true },
        saslTls: { network: false, stranger: false, marketing: true, billing: true },
        acls: { marketing: false, billing: true },
      },
      rates: { limit: 100, quotas: { none: tenant(600), user: tenant(110), userSpread: tenant(300) } },
    },
    flips: {
      C180: [{ 'access/tls/stranger': false }, { 'access/saslTls/stranger': true }],
      C181: [{ 'access/sasl/network': false }],
      C182: [
        { 'access/saslTls/marketing': false },
        { 'access/acls/marketing': true },
        { 'access/acls/billing': false },
      ],
      C183: [{ 'rates/quotas/userSpread': tenant(110) }],
      C184: [{ 'rates/quotas/user/marketing/failed': 5 }],
    },
    noisy: { C183: { 'rates/quotas/user': tenant(600) } },
  },
  'two-models': {
    passing: [{ groups: 1, partitions: 2, messages: 6, offsets: [3, 3], stored: 6 }],
    flips: { C60: [{ '0/offsets': [3, 2] }] },
  },
  'which-queue': {
    passing: {
      absent: [],
      recorded: [],
      systems: [
        queue('kafka', 3e5, 2),
        queue('rocketmq', 2e5, 2),
        queue('rabbitmq-quorum', 2e4, 2),
        queue('artemis', 3e4, 2),
      ],
    },
    flips: {
      C90: [eachQueue('recordsPerSecond', [[100], [100], [100], [100]])],
      C91: [{ 'systems/0/topics/1/recordsPerSecond': [2] }],
      C92: [eachQueue('latency/p50Ms', [0.1, 0.1, 5, 0.1])],
      C93: [{ 'systems/0/crash/lost': 1 }],
    },
    noisy: {
      C91: {
        'systems/0/topics/0/recordsPerSecond': [100, 100, 100],
        'systems/0/topics/1/recordsPerSecond': [20, 45, 90],
      },
    },
    skipped: { C91: {}, C92: {}, C93: {} },
  },
  'why-queue': {
    passing: {
      calls: { answeredMs: 958 },
      queue: { answeredMs: 8, doneMs: 458 },
      peakAlone: { sent: 1_110, failed: 979 },
      peakQueued: { sent: 1_110, failed: 0, recoveredMs: 10_000 },
      idleFetches: { 0: 1_800, 500: 2 },
      consumerStalls: { lagMax: 500, blockedMs: 0, failed: 0 },
      brokerStalls: { blockedMs: 2_000, failed: 1 },
    },
    flips: {
      C02: [{ 'queue/answeredMs': 958 }],
      C03: [{ 'peakQueued/failed': 500 }, { 'peakAlone/failed': 0 }],
      C08: [{ 'idleFetches/500': 1_800 }, { 'peakAlone/failed': 0 }],
      C112: [{ 'consumerStalls/blockedMs': 50 }],
      C113: [{ 'brokerStalls/blockedMs': 0 }],
    },
    noisy: { C112: { 'consumerStalls/lagMax': 0 } },
  },
};
