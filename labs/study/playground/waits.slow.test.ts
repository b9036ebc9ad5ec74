import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Player } from './player.ts';
import { Session } from './session.ts';
import type { PlaySnapshot } from './snapshot.ts';
import { takeSnapshot } from './take-snapshot.ts';
import { parsePlan } from './token.ts';

async function snapshotAt(token: string): Promise<PlaySnapshot> {
  const session = await Session.replay(parsePlan(token));
  const snapshot = takeSnapshot(session);
  await session.close();
  return snapshot;
}

test.each<readonly [kind: string | undefined, remedy: string | undefined, plan: string]>([
  [undefined, undefined, '0:send::1.400'],
  ['acknowledgement', undefined, '0:send::1.20'],
  ['election', undefined, '0:kill:1.100'],
  ['request-timeout', undefined, '0:cut:1.0:send::1.1000'],
  ['stale-leader', 'join 1', '0:cut:1.0:send::1.4268'],
  ['isr-shrink', undefined, '0:kill:3.0:send::1.300'],
  ['catch-up', undefined, '0:kill:3.1500:start:3.10'],
  ['controller', 'start 101', '0:kill:101.0:kill:1.2000'],
  ['min-isr', 'start 3', 'acks=1.minInSync=3.0:kill:3.2000:send::1.1000'],
  ['offline', 'start 1', '0:kill:1.0:kill:2.0:kill:3.2000'],
  ['delivery-timeout', undefined, '0:cut:producer.0:send::1.500'],
  ['no-consumer', 'resume c1', '0:pause:c1.0:send::1.500'],
  ['rebalance', undefined, 'partitions=2.consumers=2.0:kill:c1.0:send::3.500'],
  ['poison', 'set aside', '0:send:broke:1.1000'],
  ['backoff', undefined, 'failing=aside.0:send:broke:1.500'],
])(
  'the playground reports that it is waiting for %s, and suggests the action %s, after the commands %s',
  async (kind, remedy, plan) => {
    const { wait } = await snapshotAt(`play1.${plan}`);
    const words = wait?.remedy && Object.values(wait.remedy);
    expect([wait?.kind, words && `${words[0]} ${words.at(-1)}`]).toEqual([kind, remedy]);
  },
);

/** The orders that the producer is still sending, or that it saw acknowledged and that have no outcome yet. */
function pendingOrders({ history, judgement }: Session): string[] {
  const pending = new Set<string>();
  const done = new Set(judgement.harmed.keys());
  for (const { data, phase, process } of history.operations) {
    if (data.type === 'send' && phase === 'invoke') pending.add(data.value);
    else if (data.type === 'send' && phase !== 'ok') pending.delete(data.value);
    else if (data.type === 'effect' || data.type === 'dead-letter') done.add(data.value);
    // A producer that crashes takes its unacknowledged orders with it.
    else if (data.type === 'crash' && process === 'producer') pending.clear();
  }
  return [...pending].filter((value) => !done.has(value));
}

const setting = (name: string, ...values: (string | number)[]) =>
  fc.constantFrom(...values).map((value) => `${name}=${value}`);
const delay = fc.constantFrom(0, 30, 400, 1500);
const faultAndOrder = fc
  .tuple(
    delay,
    fc.constantFrom('kill', 'cut', 'pause', 'start', 'join'),
    fc.constantFrom('1', '2', '3', '101', 'c1', 'producer'),
    delay,
    fc.constantFrom('', '', '', '', 'broke'),
  )
  .map(([before, action, who, after, key]) => `${before}:${action}:${who}.${after}:send:${key}:1`);
const tokens = fc
  .tuple(
    setting('acks', 'all', 1, 0),
    setting('minInSync', 2, 1, 3),
    setting('partitions', 1, 2),
    setting('consumers', 1, 2),
    fc.array(faultAndOrder, { minLength: 1, maxLength: 4 }),
  )
  .map((parts) => ['play1', ...parts.flat()].join('.'));

test('under random faults, the playground always names why a record is pending, and waiting or its suggested actions unblock it', async () => {
  const property = fc.asyncProperty(tokens, async (token) => {
    const plan = parsePlan(token);
    const session = await Session.open(plan);
    const waitNow = () => {
      const { wait } = takeSnapshot(session);
      if (pendingOrders(session).length > 0) expect(wait, `at ${session.timeMs} ms`).not.toBeNull();
      return wait;
    };
    try {
      while (session.timeMs < plan.untilMs + 3500) {
        await session.run(230);
        waitNow();
      }
      for (let wait = waitNow(), rounds = 0; wait !== null; wait = waitNow()) {
        expect(rounds++, wait.kind).toBeLessThan(15);
        if (wait.remedy !== undefined) await session.do(wait.remedy);
        await session.run(2000);
      }
    } finally {
      await session.close();
    }
  });
  await fc.assert(property, { seed: 35_001, numRuns: 25, examples: [['play1.0:cut:1.0:send::1.4268']] });
});

test('skipping ahead after the leader is killed stops as soon as a new leader is elected', async () => {
  const player = new Player();
  await player.answer({ kind: 'open', token: 'play1.0:stream:100.300:kill:1' });
  const { snapshot } = await player.answer({ kind: 'skip', msMax: 10_000 });
  expect(snapshot!.partitions[0]!.leader).toBe(2);
  expect(snapshot!.timeMs).toBeLessThan(1500);
  await player.close();
});

test.each<readonly [plan: string, changed: object]>([
  ['0:send::1.400', {}],
  ['0:kill:3.1500', { UnderReplicatedPartitions: 1, IsrShrinksPerSec: 0.5 }],
  ['0:kill:3.4000:start:3.1000', { IsrExpandsPerSec: 0.5 }],
  ['0:kill:1.1500', { UnderReplicatedPartitions: 1 }],
  ['0:kill:1.100', { OfflinePartitionsCount: 1, 'records-lag-max': null }],
  ['0:kill:2.0:kill:3.4000', { UnderReplicatedPartitions: 1, UnderMinIsrPartitionCount: 1 }],
  ['0:kill:101.100', { ActiveControllerCount: 0 }],
  ['0:send:broke:1.400:send::5.400', { 'records-lag-max': 5 }],
])(
  'UnderReplicatedPartitions, ISR, controller and lag metrics have the expected values after the commands %s',
  async (plan, changed) => {
    expect((await snapshotAt(`play1.${plan}`)).metrics).toEqual({
      UnderReplicatedPartitions: 0,
      UnderMinIsrPartitionCount: 0,
      OfflinePartitionsCount: 0,
      IsrShrinksPerSec: 0,
      IsrExpandsPerSec: 0,
      ActiveControllerCount: 1,
      'records-lag-max': 0,
      ...changed,
    });
  },
);
