/**
 * The exercises, and the options with which `checkService` grades each.
 *
 * Invariants:
 * - A ticket states the worst case of each fault, and its checks produce exactly that. `exercises.test.ts` compares them.
 * - An exercise has no fault that its ticket does not mention.
 * - Every decisive step is a request through a proxy, or a write that is stalled. No verdict depends on a timed kill.
 * - A consumer has one fault at its offset commit or acknowledgement, which shows that it sends any.
 */
import { fileURLToPath } from 'node:url';
import { systemShellWord } from '@mqlab/core/support/shell-word.ts';
import type { FaultKind } from '../../check/service/faults/list.ts';
import type { ServiceCheck } from '../../check/service/options.ts';
import type { ServiceResult, StoryLine } from '../../check/service/result.ts';
import type { BreachKind } from './sale/audit.ts';

export const LANGUAGES = ['java', 'python', 'node'] as const;
export type Language = (typeof LANGUAGES)[number];

export interface SaleFailure {
  readonly kind: BreachKind;
  readonly headline: string;
  readonly story: readonly string[];
  readonly steps: readonly StoryLine[];
  readonly log: readonly string[];
}

/** A requirement of a ticket that is not a guarantee of the checker. */
export type Unmet =
  | SaleFailure
  | { readonly kind: 'no-commit' }
  | { readonly kind: 'dead-letters'; readonly actual: number; readonly expected: number }
  | { readonly kind: 'timeout'; readonly actual: number; readonly expected: number }
  | { readonly kind: 'late'; readonly expected: number };

/** Ends a check, when a fault has seen that a requirement is not met. */
export class UnmetError extends Error {
  readonly unmet: Unmet;

  constructor(unmet: Unmet) {
    super(unmet.kind);
    this.unmet = unmet;
  }
}

/** Ends a check whose own fault has gone wrong, so that what follows would say nothing about the service. */
export class InconclusiveError extends Error {}

const SALE_FAULTS = [
  'sale-expiry',
  'sale-race',
  'sale-lost-response',
  'sale-kill',
  'sale-kafka-outage',
  'sale-redis-outage',
  'sale-database-outage',
] as const;

/** The kinds of fault in `faults/`. */
export const TICKET_FAULTS = [
  'deadline',
  'closed-connection',
  'concurrency',
  'rebalance',
  'slow-backlog',
  'bad-record',
  'first-batch',
  'kill-pending',
  'kill-in-transaction',
  'failing-call',
  'rejected-write',
  'bad-message',
  'published-twice',
  'not-stored',
  'no-binding',
  ...SALE_FAULTS,
  'overlapping-publishes',
] as const;
export type TicketFault = (typeof TICKET_FAULTS)[number];

/** The hang outlasts a timeout of 10 s. With the errors, it outlasts one of 30 s. */
export const WORST_CASE = {
  hangSeconds: 12,
  errorSeconds: 30,
  rejectionSeconds: 10,
  backoffSeconds: 30,
  publishSeconds: 10,
  delaySeconds: 1,
  confirmSeconds: 5,
} as const;

export interface Check extends ServiceCheck {
  readonly faults: readonly string[];
  /** The kinds that overlap in one random plan. The generator picks one of each family. */
  readonly overlapping?: readonly FaultKind[];
}

export interface Exercise {
  /** Also the name of its directory. */
  readonly name: string;
  /** The id of the question in the study guide. */
  readonly question: string;
  /** The table of the SQLite database that must have one row per order. */
  readonly table?: string;
  /** The topic in which bad records must be kept. A valid order never belongs in a dead-letter topic. */
  readonly deadLetterTopic?: string;
  /** The same on RabbitMQ. The service must declare the route to it. */
  readonly deadLetterQueue?: string;
  /** It keeps the stock of a sale in Redis. */
  readonly hasRedis?: true;
  /** All must pass. */
  readonly checks: readonly Check[];
  /** The fault that gives the service its chance to meet `unmet`. */
  readonly unmetNeeds?: TicketFault;
  unmet?(result: ServiceResult): Unmet | null;
}

export function isOnRabbitmq({ checks }: Exercise): boolean {
  return checks.some(({ broker }) => broker === 'rabbitmq');
}

/** The path of a file in this directory. */
export function exerciseFile(path: string): string {
  return fileURLToPath(new URL(path, import.meta.url));
}

const ORDERS: ServiceCheck = { topic: 'orders', partitions: 1, message: '{"id":"{id}","amount":25}' };
/** The check writes one record that cannot be parsed, and one without a value. */
const BAD_RECORDS = 2;
const POLL_INTERVAL_SECONDS_MAX = 10;

/** Each request to this route is an effect. Any other route responds with 404. */
function api(path: string, delay = 0): ServiceCheck {
  return {
    effectsHttp: true,
    env: { API_URL: '{http}' },
    stubs: { [`POST ${path}`]: { delay }, '/*': { status: 404 } },
  };
}

/** A service that gets its orders over HTTP. */
const CHECKOUT: ServiceCheck = {
  send: `${[process.execPath, exerciseFile('dual-write/place-order.mjs')].map(systemShellWord).join(' ')} {port} {id}`,
  env: { PORT: '{port}' },
};

/** What the engine's own requests buy in the flash sale. It never sells out. */
export const PLENTIFUL_ITEM = 'item-0';

/** A consumer that must get every order to the API. */
const NO_LOSS = {
  expect: 'at-least-once',
  faults: ['evict', 'rebalance', 'first-batch', 'kill-pending', 'failing-call'],
  overlapping: ['dependency-error', 'slow-call', 'evict'],
} as const satisfies Check;

/** The same, with several calls at once, and in the order of each key. */
const IN_ORDER: Check = {
  ...NO_LOSS,
  ordered: true,
  faults: [...NO_LOSS.faults, 'slow-call', 'concurrency'],
};

export const EXERCISES: readonly Exercise[] = [
  { name: 'early-commit', question: 'lost', checks: [{ ...ORDERS, ...api('/shipments'), ...NO_LOSS }] },
  {
    name: 'double-charge',
    question: 'consume-once',
    table: 'payments',
    checks: [
      {
        ...ORDERS,
        ...api('/charges'),
        faults: [
          'duplicate',
          'lost-response',
          'rebalance',
          'first-batch',
          'first-batch',
          'kill-pending',
          'kill-after',
          'failing-call',
        ],
        overlapping: ['lost-response', 'slow-call', 'duplicate', 'evict'],
      },
    ],
  },
  {
    name: 'thread-pool',
    question: 'order',
    checks: [
      {
        ...api('/events', 100),
        ...IN_ORDER,
        topic: 'order-events',
        partitions: 1,
        input: exerciseFile('thread-pool/events.csv'),
        id: 'id',
        key: '{order}',
        minConcurrency: 4,
      },
    ],
  },
  {
    name: 'backlog',
    question: 'piled-up',
    checks: [{ ...ORDERS, ...api('/points', 60), ...IN_ORDER, keys: 200, minConcurrency: 10 }],
  },
  {
    name: 'dual-write',
    question: 'dual-write',
    table: 'orders',
    checks: [
      {
        topic: 'orders',
        effectsTopic: 'orders',
        ...CHECKOUT,
        expect: { 'topic orders': 'at-least-once' },
        lateTimeout: WORST_CASE.publishSeconds,
        faults: ['deadline', 'concurrent', 'kill-pending', 'kill-after', 'kill-in-transaction', 'rejected-write'],
      },
    ],
  },
  {
    name: 'poison-message',
    question: 'keeps-failing',
    deadLetterTopic: 'orders-dlt',
    checks: [{ ...ORDERS, ...api('/receipts'), expect: 'at-least-once', faults: [...NO_LOSS.faults, 'bad-record'] }],
    unmetNeeds: 'bad-record',
    // A service that sends a bad record to the API has not lost it.
    unmet: ({ deadLetters }) =>
      deadLetters >= BAD_RECORDS ? null : { kind: 'dead-letters', actual: deadLetters, expected: BAD_RECORDS },
  },
  {
    name: 'rebalance-loop',
    question: 'rebalance',
    checks: [
      // Without a crash or an error, a duplicate shows that the consumer lost its partition.
      { ...ORDERS, ...api('/labels', 100), faults: ['slow-backlog'] },
      { ...ORDERS, ...api('/labels', 100), expect: 'at-least-once', faults: NO_LOSS.faults },
    ],
    unmet: ({ limits: { pollIntervalSeconds: actual = 0 } }) =>
      actual <= POLL_INTERVAL_SECONDS_MAX ? null : { kind: 'timeout', actual, expected: POLL_INTERVAL_SECONDS_MAX },
  },
  {
    name: 'copier',
    question: 'exactly-once',
    checks: [
      {
        ...ORDERS,
        effectsTopic: 'finance-orders',
        faults: [
          'closed-connection',
          'evict',
          'rebalance',
          'first-batch',
          'kill-pending',
          'kill-before',
          'kill-after',
          'rejected-write',
        ],
        overlapping: ['backlog', 'evict'],
      },
    ],
  },
  {
    name: 'flash-sale',
    question: 'flash-sale',
    table: 'orders',
    hasRedis: true,
    checks: [
      {
        ...CHECKOUT,
        topic: 'orders',
        send: `${CHECKOUT.send} ${PLENTIFUL_ITEM}`,
        lateTimeout: WORST_CASE.backoffSeconds,
        stuckTimeout: WORST_CASE.backoffSeconds,
        faults: SALE_FAULTS,
      },
    ],
  },
  {
    name: 'rabbitmq-consumer',
    question: 'rabbitmq',
    deadLetterQueue: 'orders-dlq',
    checks: [
      {
        broker: 'rabbitmq',
        queue: 'orders',
        message: ORDERS.message,
        ...api('/charges'),
        faults: [
          'published-twice',
          'lost-response',
          'lost-ack',
          'cancel',
          'connection-close',
          'channel-close',
          'bad-message',
          'kill-pending',
          'kill-after',
          'failing-call',
        ],
      },
    ],
    unmetNeeds: 'bad-message',
    unmet: ({ deadLetters }) => (deadLetters > 0 ? null : { kind: 'dead-letters', actual: 0, expected: 1 }),
  },
  {
    name: 'rabbitmq-publisher',
    question: 'rabbitmq',
    checks: [
      {
        broker: 'rabbitmq',
        effectsQueue: 'orders',
        ...CHECKOUT,
        expect: { 'queue orders': 'at-least-once' },
        lateTimeout: WORST_CASE.backoffSeconds,
        faults: [
          'nack',
          'lost-confirm',
          'connection-close',
          'channel-close',
          'concurrent',
          'kill-pending',
          'kill-after',
          'not-stored',
          'no-binding',
          'overlapping-publishes',
          'broker-restart',
        ],
      },
    ],
  },
];
