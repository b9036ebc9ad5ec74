/**
 * Shows what each acks setting waits for (C25): when a send completes, and when each distant follower has the record.
 *
 * All three settings use the same cluster and links. Responses are counted on the wire while nothing else is in flight.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import type { SimWorld } from '@mqlab/core/ports/sim/world.ts';
import type { BarChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { inSimulator } from '../../../kit/application/in-simulator.ts';
import { measured } from '../../../kit/figures.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { type Acks, ALL_REPLICAS, makeTopic, openWriter } from '../app/writer.ts';
import { BROKER_SETTINGS, BROKERS, CONTROLLERS } from '../cluster.ts';
import { ReplicaWatch } from '../replica-watch.ts';

const ALL_ACKS: readonly Acks[] = [0, 1, -1];
/** The one-way latency between the leader and its followers. */
const FAR_MS = 40;
const QUIET_MS = 1000;

interface Observed {
  readonly answeredMs: number;
  readonly leaderMs: number;
  readonly followersMs: number;
  readonly answers: number;
}

export interface Answers {
  readonly chart: BarChart;
  readonly figures: Record<string, Figure>;
  /** The result agrees with C25. */
  readonly isConfirmed: boolean;
}

export async function observeAnswers(seed: number): Promise<Answers> {
  const seen = new Map<Acks, Observed>();
  const cluster = { brokers: BROKERS, controllers: CONTROLLERS, broker: BROKER_SETTINGS };
  await inSimulator({ seed, ...cluster }, async (target) => {
    for (const follower of [2, 3]) target.slowLink(1, follower, { latencyMs: FAR_MS });
    for (const acks of ALL_ACKS) seen.set(acks, await observeOne(target, acks));
  });
  return answersOf(seen);
}

async function observeOne(target: Target, acks: Acks): Promise<Observed> {
  const { clock } = target;
  const topic = `acks${acks}`;
  const name = `p${acks}`;
  const app = target.app(name);
  const setup = { topic, acks, replicas: ALL_REPLICAS };
  await makeTopic(app, target.bootstrap, setup);
  const producer = await openWriter(app.client('mqlab'), setup);
  const send = (value: string) => producer.send({ topic, key: null, value, partition: 0 });
  // Fetch metadata and open connections before the measured record.
  await send('first');
  await sleep(clock, QUIET_MS);
  const watch = new ReplicaWatch(target, topic);
  let answers = 0;
  const { world } = target as unknown as { readonly world: SimWorld };
  const stop = world.network.intercept((event) => {
    if (event.kind === 'send' && event.from === 'broker-1' && event.to === name) answers++;
    return 'deliver';
  });
  const began = clock.monotonic();
  const watchedFrom = watch.states.length;
  await send('second');
  const answeredMs = clock.monotonic() - began;
  await sleep(clock, QUIET_MS);
  stop();
  watch.stop();
  await producer.close();
  const hasAt = (node: number): number =>
    watch.states.slice(watchedFrom).find((state) => state.node === node && (state.view?.logEndOffset ?? 0) >= 2)!.atMs -
    began;
  return { answeredMs, answers, leaderMs: hasAt(1), followersMs: Math.max(hasAt(2), hasAt(3)) };
}

const nameOf = (acks: Acks): string => (acks === -1 ? 'all' : String(acks));

function answersOf(seen: ReadonlyMap<Acks, Observed>): Answers {
  const source = `simulator, at least ${FAR_MS} ms of latency each way between leader and followers`;
  const figures: Record<string, Figure> = {
    'answers.far': { value: FAR_MS, unit: 'ms', label: 'given', source: 'a setting of the lab for this chart' },
  };
  for (const [acks, { answeredMs, answers, followersMs }] of seen) {
    const name = nameOf(acks);
    figures[`answers.wait.${name}`] = measured(answeredMs, 'ms', source);
    figures[`answers.followers.${name}`] = measured(followersMs, 'ms', source);
    figures[`answers.count.${name}`] = {
      value: answers,
      unit: 'count',
      label: 'measured',
      source: 'responses from the leader to the producer while the record was in flight',
    };
  }
  const all = ALL_ACKS.map((acks) => seen.get(acks)!);
  const series = (name: string, of: (one: Observed) => number) => ({ name, values: all.map(of) });
  const [none, leader, every] = all;
  return {
    figures,
    isConfirmed:
      none!.answers === 0 &&
      none!.answeredMs < FAR_MS &&
      leader!.answers > 0 &&
      leader!.answeredMs < leader!.followersMs &&
      every!.answers > 0 &&
      every!.answeredMs >= every!.followersMs,
    chart: {
      type: 'bar',
      title: 'When the send completes, and when the followers have the record',
      caption:
        'With acks=0 and acks=1, the send completes long before the followers have the record. A leader failure in that window loses it. With acks=all, the send completes only after replication.',
      source,
      x: { name: 'acks', unit: '' },
      y: { name: 'time since the send', unit: 'ms' },
      categories: ALL_ACKS.map(nameOf),
      horizontal: true,
      series: [
        series('replicated to every follower', ({ followersMs }) => followersMs),
        series('send completes', ({ answeredMs }) => answeredMs),
      ],
    },
  };
}
