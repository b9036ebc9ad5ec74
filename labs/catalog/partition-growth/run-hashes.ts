/**
 * One run: two producers that may disagree on a key's partition send alternately, each after the other's
 * acknowledgement.
 *
 * Without an explicit hash, the client's default partitioner decides.
 */

import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { sendInOrder } from '../../kit/application/recorded-send.ts';
import { freshTopic } from '../../kit/application/send-flights.ts';
import { CLIENT_NAMES, type ClientName } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { KeyHash } from './app/hashes.ts';
import type { HashPlan } from './plan.ts';
import { Readers } from './readers.ts';
import { DRAIN_MS_MAX, TOPIC, WORK_UNIT_MS } from './run-growth.ts';

export const BOTH = 'a key from both producers';

export interface Writer {
  /** Default: the run's client. */
  readonly client?: ClientName;
  /** Sets the partition explicitly in each record. */
  readonly hash?: KeyHash;
}

export async function runHashes(
  plan: HashPlan,
  context: RunContext,
  writers: readonly [Writer, Writer],
): Promise<void> {
  const { target, recorder, input } = context;
  const { partitions, records } = plan;
  const flights = flightsOf(records, input);
  const unitMs = WORK_UNIT_MS[target.kind];
  const workMs = new Map(flights.map(({ value }, at) => [value, records[at]!.work * unitMs]));
  const admin = await target.app('operator').client('mqlab').admin();
  await freshTopic(admin, context, TOPIC, partitions);
  const readers = new Readers(context, TOPIC, workMs);
  await readers.open(partitions);
  const producers = await Promise.all(
    writers.map(({ client = context.client }, at) =>
      target
        .app(`p${at + 1}`)
        .client(client)
        .producer(),
    ),
  );
  const from = new Map<string, Set<number>>();
  for (const [at, { key, value }] of flights.entries()) {
    const { producer } = records[at]!;
    const partition = writers[producer]!.hash?.(key, partitions);
    const record = { topic: TOPIC, key, value, ...(partition === undefined ? {} : { partition }) };
    await sendInOrder(producers[producer]!, recorder, `p${producer + 1}`, [record]);
    from.set(key, (from.get(key) ?? new Set()).add(producer));
  }
  if ([...from.values()].some((both) => both.size === 2)) recorder.reach(BOTH);
  await healAll(target, recorder);
  if (await readers.drain(admin, DRAIN_MS_MAX)) recorder.note('c0', { type: 'drained' });
  await readers.close();
  for (const producer of producers) await producer.close();
  await finalRead(target, recorder, [TOPIC], { client: 'mqlab' });
  await admin.close();
}

/** Two clients whose default partitioners disagree. */
export const DISAGREEING: readonly [ClientName, ClientName] = [CLIENT_NAMES[1]!, CLIENT_NAMES[2]!];
