/**
 * The exercises, and the options with which `checkService` grades each.
 *
 * Invariants:
 * - An exercise has only the faults that its bug and its tempting fixes need, so that grading is quick.
 * - Every decisive step is a request through a proxy. No verdict depends on a kill that is only timed.
 * - A consumer has one fault at its offset commit, which shows that it commits at all.
 */
import { fileURLToPath } from 'node:url';
import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import type { ServiceResult } from '../check/service/result.ts';

export const LANGUAGES = ['java', 'python', 'node'] as const;
export type Language = (typeof LANGUAGES)[number];

/** A requirement of a ticket that is not a guarantee of the checker. It is read from the result of a check. */
export type Unmet =
  | { readonly kind: 'no-commit' }
  | { readonly kind: 'dead-letters'; readonly actual: number; readonly expected: number }
  | { readonly kind: 'timeout'; readonly actual: number; readonly expected: number };

export interface Exercise {
  /** Also the name of its directory. */
  readonly name: string;
  /** The id of the question in the study guide. */
  readonly question: string;
  /** The table of the SQLite database that must have one row per order. */
  readonly table?: string;
  /** All must pass. */
  readonly checks: readonly ServiceCheck[];
  unmet?(result: ServiceResult): Unmet | null;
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

export const EXERCISES: readonly Exercise[] = [
  {
    name: 'early-commit',
    question: 'lost',
    checks: [
      { ...ORDERS, ...api('/shipments'), expect: 'at-least-once', faults: 'dependency-error,evict,hold-then-kill' },
    ],
  },
  {
    name: 'double-charge',
    question: 'consume-once',
    table: 'payments',
    checks: [{ ...ORDERS, ...api('/charges'), faults: 'duplicate,dependency-error,kill-before,kill-after' }],
  },
  {
    name: 'thread-pool',
    question: 'order',
    checks: [
      {
        ...api('/events', 100),
        topic: 'order-events',
        partitions: 1,
        input: exerciseFile('thread-pool/events.csv'),
        id: 'id',
        key: '{order}',
        expect: 'at-least-once',
        ordered: true,
        minConcurrency: 4,
        faults: 'dependency-error,slow-call,evict,backlog,hold-then-kill',
      },
    ],
  },
  {
    name: 'backlog',
    question: 'piled-up',
    checks: [
      {
        ...ORDERS,
        ...api('/points', 60),
        expect: 'at-least-once',
        ordered: true,
        keys: 200,
        minConcurrency: 10,
        faults: 'dependency-error,slow-call,evict,backlog,hold-then-kill',
      },
    ],
  },
  {
    name: 'dual-write',
    question: 'dual-write',
    table: 'orders',
    checks: [
      {
        topic: 'orders',
        effectsTopic: 'orders',
        send: `${[process.execPath, exerciseFile('dual-write/place-order.mjs')].map(shellWord).join(' ')} {port} {id}`,
        env: { PORT: '{port}' },
        expect: { 'topic orders': 'at-least-once' },
        lateTimeout: 10,
        faults: 'hold-then-kill,kill-before,kill-after',
      },
    ],
  },
  {
    name: 'poison-message',
    question: 'keeps-failing',
    checks: [
      {
        ...ORDERS,
        ...api('/receipts'),
        expect: 'at-least-once',
        outage: 5,
        faults: 'dependency-error,evict,outage,poison,tombstone',
      },
    ],
    // The checker accepts a dead letter after a failed call, and a bad record that is only skipped.
    unmet: ({ deadLetters }) =>
      deadLetters === BAD_RECORDS ? null : { kind: 'dead-letters', actual: deadLetters, expected: BAD_RECORDS },
  },
  {
    name: 'rebalance-loop',
    question: 'rebalance',
    checks: [
      // Without a fault, a duplicate shows that the consumer lost its partition.
      { ...ORDERS, ...api('/labels', 100), faults: 'backlog' },
      { ...ORDERS, ...api('/labels', 100), expect: 'at-least-once', faults: 'dependency-error,evict,hold-then-kill' },
    ],
    unmet: ({ limits: { pollIntervalSeconds: actual = 0 } }) =>
      actual <= POLL_INTERVAL_SECONDS_MAX ? null : { kind: 'timeout', actual, expected: POLL_INTERVAL_SECONDS_MAX },
  },
  {
    name: 'copier',
    question: 'exactly-once',
    checks: [{ ...ORDERS, effectsTopic: 'finance-orders', faults: 'hold-then-kill,kill-before,kill-after' }],
  },
];
