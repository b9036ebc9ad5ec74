/**
 * One run: records are sent and consumed before and after partitions are added.
 *
 * Invariant: each send is awaited, so per-key order is unambiguous. The producer is reopened after the change, as in a
 * deployment. A running producer would use the old count for up to metadata.max.age.ms.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { flightsOf } from '../../kit/application/flights.ts';
import { sendInOrder } from '../../kit/application/recorded-send.ts';
import { freshTopic } from '../../kit/application/send-flights.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Grow } from './app/grow.ts';
import { javaHash } from './app/hashes.ts';
import type { KeyHomes } from './app/key-homes.ts';
import type { GrowthPlan } from './plan.ts';
import { Readers } from './readers.ts';

export const TOPIC = 'flights';
export const WORK_UNIT_MS = { sim: 40, local: 250, external: 250 } as const;
const CHECK_MS = { sim: 10, local: 5, external: 5 } as const;
export const DRAIN_MS_MAX = 20_000;
export const BACKLOG = 'records waited when the topic grew';
export const MOVED = 'a key that the hash moves';

export interface GrowthWay {
  readonly grow: Grow;
  /** Pins keys to partitions. Default: the client's partitioner. */
  readonly homes?: () => KeyHomes;
}

/** The producer pause on the target's clock, and the backlog at its start. */
export interface Pause {
  readonly ms: number;
  readonly waiting: number;
}

export async function runGrowth(
  plan: GrowthPlan,
  context: RunContext,
  way: GrowthWay,
  topic: string = TOPIC,
): Promise<Pause> {
  const { target, recorder, client, input } = context;
  const { partitions, added } = plan;
  const total = partitions + added;
  const records = [...plan.before, ...plan.after];
  const flights = flightsOf(records, input);
  const unitMs = WORK_UNIT_MS[target.kind];
  const workMs = new Map(flights.map(({ value }, at) => [value, records[at]!.work * unitMs]));
  const admin = await target.app('operator').client('mqlab').admin();
  await freshTopic(admin, context, topic, partitions);
  const readers = new Readers(context, topic, workMs);
  await readers.open(partitions);
  const homes = way.homes?.();
  const driver = target.app('p1').client(client);
  const sendAll = async (from: number, to: number, count: number): Promise<void> => {
    const producer = await driver.producer();
    const place = (key: string) => (homes === undefined ? {} : { partition: homes.partitionOf(key, count) });
    const outgoing = flights.slice(from, to).map((flight) => ({ topic, ...flight, ...place(flight.key) }));
    await sendInOrder(producer, recorder, 'p1', outgoing);
    await producer.close();
  };

  await sendAll(0, plan.before.length, partitions);
  const waiting = await readers.lag(admin);
  if (waiting > 0) recorder.reach(BACKLOG);
  const stopped = target.clock.monotonic();
  let probeMs = 0;
  await way.grow({
    addPartitions: async () => {
      await admin.addPartitions(topic, total);
      const grown = target.clock.monotonic();
      const inFlight = (await readers.lag(admin)) > 0;
      probeMs += target.clock.monotonic() - grown;
      recorder.note('kit', { type: 'fault', kind: 'grow', detail: `${partitions} → ${total}`, inFlight });
    },
    lag: () => readers.lag(admin),
    wait: () => sleep(target.clock, CHECK_MS[target.kind]),
  });
  // The lab's own lag request is not part of the application's pause.
  const pauseMs = target.clock.monotonic() - stopped - probeMs;
  await readers.open(total);
  await sendAll(plan.before.length, flights.length, total);
  const early = new Set(flights.slice(0, plan.before.length).map(({ key }) => key));
  const moves = flights
    .slice(plan.before.length)
    .some(({ key }) => early.has(key) && javaHash(key, partitions) !== javaHash(key, total));
  if (moves) recorder.reach(MOVED);

  await healAll(target, recorder);
  if (await readers.drain(admin, DRAIN_MS_MAX)) recorder.note('c0', { type: 'drained' });
  await readers.close();
  await finalRead(target, recorder, [topic], { client: 'mqlab' });
  await admin.close();
  return { ms: pauseMs, waiting };
}
