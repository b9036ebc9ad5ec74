// A cause agrees with its story. Each bug stands beside the one for which it was once mistaken.
import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { unsupportedIn } from '../agreement.ts';
import { buggyCase } from '../generated/cases.ts';
import { trialOf } from '../generated/trial.ts';
import type { Consumer, ConsumerRecord } from '../kafka/consumer.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, type Handler, type Order, ordersIn, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

async function causesOf(script: Script, check: ServiceCheck): Promise<string[]> {
  const { violations } = await simulate(script, { ...SHORT_WAITS, ...check });
  expect(violations.flatMap(unsupportedIn)).toEqual([]);
  return violations.map(({ causeId }) => causeId);
}

const polling =
  (handle: (service: Service, consumer: Consumer, records: ConsumerRecord[]) => Promise<unknown>): Script =>
  async (service) => {
    const consumer = service.consumer();
    for (;;) await handle(service, consumer, await consumer.poll());
  };

describe('a loss after a crash', () => {
  const inTurn = (commit: 'before' | 'position' | 'record'): Script =>
    polling(async (service, consumer, records) => {
      for (const record of records) {
        if (commit === 'before') await consumer.commit([record]);
        await charge(service, ordersIn(record)[0]!);
        if (commit !== 'before') await consumer.commit(commit === 'record' ? [record] : undefined);
      }
    });
  /** The later records of a poll reach their work first. */
  const overtaking = polling(async (service, consumer, records) => {
    const highest = new Map<number, number>();
    const handle = async (record: ConsumerRecord, at: number): Promise<void> => {
      await service.sleep(100 * (records.length - at));
      await charge(service, ordersIn(record)[0]!);
      if (record.offset < (highest.get(record.partition) ?? 0)) return;
      highest.set(record.partition, record.offset);
      await consumer.commit([record]);
    };
    await Promise.all(records.map(handle));
  });
  const batchFirst = polling(async (service, consumer, records) => {
    await consumer.commit(records);
    for (const order of ordersIn(...records)) await charge(service, order);
  });

  test.for<[string, Script, string[]]>([
    ['each record before its work', inTurn('before'), ['commit-first']],
    ['each poll before its work', batchFirst, ['commit-first']],
    ['its position after the work for each record', inTurn('position'), ['commit-ahead']],
    ['each record after its work, ahead of earlier ones', overtaking, ['commit-ahead']],
    ['each record after its work, in turn', inTurn('record'), []],
  ])('of a service that commits %s', async ([, script, causes]) => {
    expect(await causesOf(script, { faults: 'kill-before' })).toEqual(causes);
  });
});

describe('a sequence that ends in an older state', () => {
  const sequence = ['new', 'paid', 'sent'].map((state) => ({ message: JSON.stringify({ id: '{id}', state }) }));
  const check = { message: undefined, sequence };
  const retryingLater = polling(async (service, consumer, records) => {
    const failed: Order[] = [];
    for (const change of ordersIn(...records))
      await service.db.upsert('orders', change).catch(() => failed.push(change));
    for (const change of failed) await retry(service, () => service.db.upsert('orders', change));
    await consumer.commit(records);
  });

  test('was overtaken, if the failed step took effect once', async () => {
    expect(await causesOf(retryingLater, { ...check, faults: 'dependency-error' })).toEqual(['late-retry']);
  });

  test('was processed again, if a step took effect twice', async () => {
    for (const faults of ['lost-response', 'duplicate'])
      expect(await causesOf(retryingLater, { ...check, faults })).toEqual(['stale-overwrite']);
  });
});

test('an output that is sent again without a redelivery is a repeated call', async () => {
  const script: Script = (service) => {
    const producer = service.producer();
    const handle: Handler = async (_, order) => {
      await producer.send('invoices', JSON.stringify(order));
      await charge(service, order);
    };
    return consuming((_, order) => retry(service, () => handle(service, order, null)))(service);
  };
  expect(await causesOf(script, { faults: 'dependency-error', expect: 'exactly-once' })).toEqual(['repeated-call']);
});

test('a service that waits silently at a duplicate has stopped, and does not fail on it', async () => {
  const waiting = consuming(async (service, order) => {
    if (!(await service.db.claim('charges', order))) await service.sleep(600_000);
  });
  expect(await causesOf(waiting, { faults: 'duplicate' })).toEqual(['stopped']);
  const failing = consuming((service, order) => service.db.insert('charges', order));
  expect(await causesOf(failing, { faults: 'duplicate' })).toEqual(['crash-loop']);
});

test('a retry that finds the mark of its first attempt is not a swallowed error', async () => {
  const marking: Handler = async (service, order) => {
    if (await service.db.claim('inbox', { id: order.id })) await charge(service, order);
  };
  const check = { faults: 'dependency-error' };
  const retrying = consuming((service, order) => retry(service, () => marking(service, order, null)));
  expect(await causesOf(retrying, check)).toEqual(['marked-early']);
  const swallowing = consuming((service, order) => marking(service, order, null).catch(() => {}));
  expect(await causesOf(swallowing, check)).toEqual(['unawaited-failure']);
});

test.for([
  ['a new instance that fetches has not failed to start', 'lock-row-never-released', 30, 'stopped'],
  ['work that ended before its acknowledgement was not cut short by it', 'column-left-unset', 56, 'unknown'],
  ['a message that was never started has no unawaited output', 'commit-on-revocation', 4, 'rebalance-commit'],
] as const)('%s', async ([, bug, index, cause]) => {
  expect((await trialOf(buggyCase(31, index, bug, 'none'))).causes).toEqual([cause]);
});
