/**
 * Scenarios with a failing link: five requests in flight with and without idempotence, one, six, and third-party
 * clients.
 *
 * Invariant: the application sends each record once, in order. With three brokers, the leader fails and its successor
 * gets the retries.
 */
import { only } from '../../kit/checkers/check.ts';
import { duplicate } from '../../kit/checkers/duplicate.ts';
import { lostWrite } from '../../kit/checkers/lost-write.ts';
import { sendOrder } from '../../kit/checkers/send-order.ts';
import type { Scenario, Variant } from '../../kit/lab.ts';
import { type OwnParts, scenario } from '../../kit/scenario.ts';
import type { Ability } from '../../kit/targets/target.ts';
import { awaitEach, IDEMPOTENT_SETTINGS, PLAIN_SETTINGS, withoutWaiting } from './app/senders.ts';
import { WindowProducer } from './app/window-producer.ts';
import { lastValue } from './checks.ts';
import { FAULT_IN_FLIGHT, OTHER_LEADER } from './link-faults.ts';
import { describePlan, type LinkFaultKind, type PlanLimits, planArbitrary, type ReorderPlan } from './plan.ts';
import { BROKERS, CLUSTER_SETTINGS, clientWay, runReorder, type SendWay } from './run.ts';

const ORDER = only(sendOrder, 'NONMONOTONIC-SEND');
const DISORDER_CHECKS = [ORDER, lastValue];
const EVERY_CHECK = [ORDER, lastValue, duplicate, lostWrite];

/** A window that clients reject, or the largest that they allow. */
export function windowWay(window: number): SendWay {
  return { open: (_driver, app) => WindowProducer.open(app.ports, app.bootstrap, window), sender: withoutWaiting };
}

const FAILING: PlanLimits = {
  kinds: ['break-link', 'drop-response', 'kill-broker'],
  recordsMin: 1,
  recordsMax: 6,
  faultsMax: 2,
};
/** A fault from which every client recovers within two seconds, with more records after the first. */
const LOST_ANSWER: PlanLimits = { kinds: ['drop-response'], recordsMin: 4, recordsMax: 6, faultsMax: 1, atStart: true };
const WINDOW: PlanLimits = {
  kinds: ['lose-answers', 'break-link'],
  recordsMin: 5,
  recordsMax: 9,
  faultsMax: 2,
  gapMsMax: 2,
};

/** No long link outages, because the election already takes a second. */
const LEADER_DIES: PlanLimits = {
  kinds: ['kill-leader', 'break-link', 'drop-response'],
  recordsMin: 2,
  recordsMax: 6,
  faultsMax: 1,
};
const NEEDED: Readonly<Record<LinkFaultKind, readonly Ability[]>> = {
  'break-link': ['cut-link'],
  'lose-answers': ['cut-link'],
  'drop-response': ['drop-response'],
  'kill-broker': ['cut-link', 'kill-broker'],
  'kill-leader': ['cut-link', 'kill-broker'],
};

export type Parts = OwnParts<ReorderPlan> & { readonly way: SendWay; readonly limits: PlanLimits };

export function scenarioOf({ way, limits, ...parts }: Parts, variant: Variant): Scenario<ReorderPlan> {
  return scenario(variant, {
    targets: ['sim', 'local'],
    exercised: limits.kinds.map((kind) => `fault:${kind}`),
    runs: { quick: { sim: 100, local: variant === 'before' ? 3 : 1, external: variant === 'before' ? 12 : 3 } },
    needs: limits.kinds.flatMap((kind) => NEEDED[kind]),
    ...(limits.kinds.includes('kill-leader') ? { brokers: BROKERS, controllers: 1, broker: CLUSTER_SETTINGS } : {}),
    ...parts,
    plan: planArbitrary(limits),
    describe: describePlan,
    run: (plan, context) => runReorder(plan, context, way),
  });
}

const ELSEWHERE = { targets: ['local'], clients: ['kafkajs', 'platformatic'] } as const;

export const FIVE_IN_FLIGHT: Parts = {
  id: 'five-in-flight',
  title: 'no idempotence, five in flight (the Java client’s default before 3.0)',
  claims: ['C36'],
  way: clientWay(PLAIN_SETTINGS),
  limits: FAILING,
  checks: DISORDER_CHECKS,
  exercised: [],
  witnessTitle: 'Both requests were in flight and both were retried, the second one first',
};
const TODAYS_DEFAULTS: Parts = {
  id: 'todays-defaults',
  title: 'sends that are not awaited, with the client’s current defaults',
  claims: ['C36'],
  way: clientWay({}),
  limits: LOST_ANSWER,
  checks: DISORDER_CHECKS,
  exercised: [],
  witnessTitle: 'The first response was lost, and later records overtook it during the retry backoff',
  ...ELSEWHERE,
};
const ONE_ELSEWHERE: Parts = {
  ...TODAYS_DEFAULTS,
  id: 'one-in-flight-kafkajs',
  title: 'kafkajs with maxInFlightRequests: 1',
  way: clientWay({ maxInFlight: 1 }),
  clients: ['kafkajs'],
  witnessTitle: 'Even with one request at a time, later records overtake one that waits for its retry',
};
export const ONE_IN_FLIGHT: Parts = {
  id: 'one-in-flight',
  title: 'no idempotence, one in flight, checking order',
  claims: ['C36'],
  way: clientWay({ idempotence: false, maxInFlight: 1 }),
  limits: FAILING,
  checks: [...DISORDER_CHECKS, lostWrite],
  fixes: 'five-in-flight',
  targets: ['sim'],
};
export const ONE_REPEATS: Parts = {
  ...ONE_IN_FLIGHT,
  id: 'one-in-flight-repeats',
  title: 'no idempotence, one in flight, checking duplicates',
  checks: [duplicate],
  exercised: [],
  witnessTitle: 'One request in flight keeps the order but does not prevent duplicates',
};
export const AWAIT_EACH: Parts = {
  id: 'await-each',
  title: 'no idempotence, and the application awaits each send',
  claims: ['C36'],
  way: clientWay({ idempotence: false }, awaitEach),
  limits: { ...FAILING, kinds: ['break-link', 'drop-response'] },
  checks: [...DISORDER_CHECKS, lostWrite],
  clients: ['kafkajs', 'platformatic', 'mqlab'],
  exercised: [FAULT_IN_FLIGHT],
  fixes: 'todays-defaults',
};
export const IDEMPOTENT: Parts = {
  id: 'idempotent',
  title: 'idempotence, five in flight (the Java client’s default since 3.0)',
  claims: ['C35', 'C36'],
  way: clientWay(IDEMPOTENT_SETTINGS),
  limits: FAILING,
  checks: EVERY_CHECK,
  fixes: 'five-in-flight',
  targets: ['sim'],
};
const IDEMPOTENT_PROCESSES: Parts = {
  ...IDEMPOTENT,
  id: 'idempotent-processes',
  title: 'idempotence, five in flight, on real processes',
  targets: ['local'],
  exercised: [FAULT_IN_FLIGHT],
};
const IDEMPOTENT_ELSEWHERE: Parts = {
  id: 'idempotent-elsewhere',
  title: 'idempotence enabled in clients where it is off by default, with sends that are not awaited',
  claims: ['C35'],
  way: clientWay({ idempotence: true }),
  limits: { ...LOST_ANSWER, gapMsMax: 1 },
  checks: EVERY_CHECK,
  exercised: [],
  witnessTitle: 'The broker’s guarantee depends on how the client assigns sequence numbers',
  ...ELSEWHERE,
};
const FIVE_AND_LEADER: Parts = {
  id: 'five-in-flight-leader',
  title: 'no idempotence, five in flight, and the leader of three brokers is killed',
  claims: ['C36'],
  way: clientWay({ idempotence: false, maxInFlight: 5, acks: -1 }),
  limits: { ...LEADER_DIES, kinds: ['kill-leader'] },
  checks: DISORDER_CHECKS,
  exercised: [OTHER_LEADER],
  witnessTitle: 'The leader failed with both requests in flight, and the new leader received the second one first',
  targets: ['sim', 'external'],
  runs: { quick: { sim: 60, external: 6 } },
};
const IDEMPOTENT_LEADER: Parts = {
  id: 'idempotent-leader',
  title: 'idempotence, five in flight, and the leader of three brokers is killed',
  claims: ['C35', 'C36'],
  way: clientWay({}),
  limits: LEADER_DIES,
  checks: EVERY_CHECK,
  exercised: [FAULT_IN_FLIGHT, OTHER_LEADER],
  fixes: 'five-in-flight-leader',
  targets: ['sim', 'external'],
  runs: { quick: { sim: 25, external: 6 } },
};
export const SIX_IN_FLIGHT: Parts = {
  id: 'six-in-flight',
  title: 'idempotence, six requests in flight',
  claims: ['C35'],
  way: windowWay(6),
  limits: WINDOW,
  checks: EVERY_CHECK,
  exercised: [],
  witnessTitle: 'The sixth batch evicted the first from the producer state, so its retry looks like a sequence gap',
};
export const FIVE_REMEMBERED: Parts = {
  id: 'five-remembered',
  title: 'idempotence, five requests in flight, with the same producer',
  claims: ['C35'],
  way: windowWay(5),
  limits: WINDOW,
  checks: EVERY_CHECK,
  fixes: 'six-in-flight',
  targets: ['sim'],
};

export const SCENARIOS: readonly Scenario<ReorderPlan>[] = [
  scenarioOf(FIVE_IN_FLIGHT, 'before'),
  scenarioOf(FIVE_AND_LEADER, 'before'),
  scenarioOf(TODAYS_DEFAULTS, 'before'),
  scenarioOf(ONE_ELSEWHERE, 'before'),
  scenarioOf(ONE_REPEATS, 'before'),
  scenarioOf(IDEMPOTENT_ELSEWHERE, 'before'),
  scenarioOf(SIX_IN_FLIGHT, 'before'),
  scenarioOf(ONE_IN_FLIGHT, 'after'),
  scenarioOf(AWAIT_EACH, 'after'),
  scenarioOf(IDEMPOTENT, 'after'),
  scenarioOf(IDEMPOTENT_PROCESSES, 'after'),
  scenarioOf(IDEMPOTENT_LEADER, 'after'),
  scenarioOf(FIVE_REMEMBERED, 'after'),
];
