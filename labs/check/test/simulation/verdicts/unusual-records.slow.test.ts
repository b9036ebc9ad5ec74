import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, ordersIn, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

interface Item {
  readonly value: string | null;
  /** Commits or acknowledges everything up to it. */
  settle(): unknown;
}
type Bug = (service: Service, batch: Item[], isUnusual: (item: Item) => boolean, isBuggy: boolean) => Promise<void>;

const store = (service: Service, item: Item) => Promise.all(ordersIn(item).map((order) => charge(service, order)));

function settlingSkips(retries: boolean): Bug {
  return async (service, batch, isUnusual, isBuggy) => {
    const buffer: Item[] = [];
    for (const item of batch) {
      if (!isUnusual(item)) buffer.push(item);
      else if (isBuggy && item !== batch.at(-1)) await item.settle();
    }
    for (const item of buffer) await (retries ? retry(service, () => store(service, item)) : store(service, item));
  };
}

const retryingByIndex: Bug = async (service, batch, isUnusual, isBuggy) => {
  const valid = batch.filter((item) => !isUnusual(item));
  const failed: number[] = [];
  for (const [at, item] of valid.entries()) await store(service, item).catch(() => failed.push(at));
  for (const at of failed) await retry(service, () => store(service, (isBuggy ? batch : valid)[at]!));
};

async function pollerOf(service: Service, broker: string): Promise<() => Promise<Item[]>> {
  if (broker === 'kafka') {
    const consumer = service.consumer();
    return async () =>
      (await consumer.poll()).map(({ value }, at, all) => ({
        value,
        settle: () => consumer.commit(all.slice(0, at + 1)),
      }));
  }
  const channel = service.channel();
  await channel.declare('orders');
  await channel.consume('orders');
  return async () => {
    await service.sleep(50);
    return (await channel.poll()).map((each) => ({ ...each, settle: () => channel.ack(each, true) }));
  };
}

function scriptOf(bug: Bug, broker: string, kind: string, isBuggy: boolean): Script {
  return async (service) => {
    const [poll, seen] = [await pollerOf(service, broker), new Set<string | null>()];
    const isUnusual = ({ value }: Item): boolean =>
      kind === 'duplicate' ? seen.has(value) : kind === 'tombstone' ? value === null : value?.[0] !== '{';
    for (;;) {
      const batch = await poll();
      await bug(service, batch, isUnusual, isBuggy);
      for (const { value } of batch) seen.add(value);
      await batch.at(-1)?.settle();
    }
  };
}

describe.for([
  ['kafka', 'poison'],
  ['kafka', 'tombstone'],
  ['kafka', 'duplicate'],
  ['rabbitmq', 'poison'],
  ['rabbitmq', 'duplicate'],
] as const)('on %s, around a %s', ([broker, kind]) => {
  test.for<[string, Bug, string, string[]]>([
    [
      'a skip passes a buffered message, whose call ends the process',
      settlingSkips(false),
      'skip-ahead',
      ['dependency-error'],
    ],
    [
      'a skip passes a message that is only in memory',
      settlingSkips(true),
      'skip-ahead',
      ['server-error', 'hold-then-kill'],
    ],
    ['the index of a failed item selects another message', retryingByIndex, 'wrong-item', ['lasting-error']],
  ])('%s', async ([, bug, causeId, faults]) => {
    const check = { ...SHORT_WAITS, broker, ...(broker === 'kafka' && { topic: 'orders' }), faults: [kind, ...faults] };
    const loss = [{ kind: 'lost', causeId, fault: expect.stringMatching(`^${kind}@\\w+/${faults[0]}$`) }];
    const buggy = scriptOf(bug, broker, kind, true);
    const { violations } = await simulate(buggy, check);
    expect(violations).toMatchObject(loss);
    expect((await simulate(buggy, { ...check, replay: violations[0]!.replay })).violations).toMatchObject(loss);
    expect(await simulate(scriptOf(bug, broker, kind, false), check)).toMatchObject({ verdict: 'pass', warnings: [] });
  });
});

const correct = scriptOf(retryingByIndex, 'kafka', 'poison', false);
const parsing: Bug = async (service, batch) => {
  for (const { value } of batch) await charge(service, JSON.parse(value!));
};
const stopping = scriptOf(parsing, 'kafka', 'poison', true);
const accept = [{ kind: 'lost', effect: 'charges', faults: ['dependency-error'], reason: 'Known' }] as const;

test.for<[string, Script, ServiceCheck]>([
  ['the service stops at it', stopping, {}],
  ['the service stops at it under --all', stopping, { all: true }],
  ['--faults has no failed call', correct, { faults: ['poison', 'duplicate'] }],
  ['the profile is quick', correct, { profile: 'quick' }],
  ['a loss is accepted only after a failed call', correct, { accept }],
])('an unusual record comes only alone if %s', async ([, script, options]) => {
  const { runs } = await simulate(script, { ...SHORT_WAITS, faults: ['poison', 'dependency-error'], ...options });
  expect(runs.filter(({ fault }) => fault.endsWith('-error'))).toEqual([]);
});
