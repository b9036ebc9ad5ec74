/**
 * Measures a drain. Records arrive while the consumers are down, and they catch up in one of several layouts.
 *
 * The backlog is acknowledged records minus processed records. The prediction is backlog / (consume rate − produce
 * rate), from a processing time that is measured beforehand.
 */
import { drainSeconds } from '@mqlab/bench/capacity/drain/drain.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { ClientDriver, PolledRecord } from '../../../kit/drivers/driver.ts';
import type { InputRecord } from '../../../kit/records-file/input.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { consume } from '../app/consumer.ts';
import { dispatchByKey, dispatchRoundRobin } from '../app/dispatcher.ts';
import type { Environment } from '../app/environment.ts';
import { Store } from '../app/store.ts';

export const FACTOR = 10;
export type DrainLayout = 'unchanged' | 'more-consumers' | 'round-robin' | 'by-key';

export interface DrainSettings {
  readonly layout: DrainLayout;
  /** Processes one record, by sleeping or by using the CPU. */
  readonly work: () => Promise<void>;
  /** How long the consumers were down. Records arrive at a constant rate throughout. */
  readonly awayMs: number;
  readonly arrivalsPerSecond: number;
  /** Additional records that are sent at the start of the outage. */
  readonly startRecords: number;
  readonly tickMs: number;
  readonly pollMs: number;
  readonly heartbeatIntervalMs?: number;
  readonly input: readonly InputRecord[];
  /** Part of the topic names, so that one broker can serve several drains. */
  readonly name: string;
  readonly drainMsMax: number;
}

export interface DrainCurve {
  readonly layout: DrainLayout;
  /** The backlog by time since the restart. */
  readonly points: readonly (readonly [ms: number, records: number])[];
  readonly backlog: number;
  readonly drainMs: number;
  /** The fullest temporary partition's share of all records, or 1 without a temporary topic. */
  readonly largestShare: number;
  readonly effects: number;
}

const CLIENT = 'mqlab';
/** Few enough to process within max.poll.interval.ms. */
const POLL_RECORDS = 100;

export async function measureDrain(target: Target, settings: DrainSettings): Promise<DrainCurve> {
  const { layout, work, input, name, tickMs, pollMs } = settings;
  const { clock } = target;
  const source = { topic: `${name}-source`, group: `${name}-billing` };
  const temporary = { topic: `${name}-drain`, group: `${name}-billing-drain` };
  const isDispatched = layout === 'round-robin' || layout === 'by-key';
  const wait = (ms: number): Promise<void> => sleep(clock, ms);

  const admin = await target.app('operator').client(CLIENT).admin();
  await admin.createTopic(source.topic, 1);
  if (isDispatched) await admin.createTopic(temporary.topic, FACTOR);
  await admin.close();

  let produced = 0;
  let effects = 0;
  const producer = await target.app('p1').client(CLIENT).producer();
  let sent = 0;
  const send = (count: number): Promise<unknown> =>
    Promise.all(
      Array.from({ length: count }, async () => {
        const number = sent++;
        const { key, value } = input[number % input.length]!;
        const answer = await producer.send({ topic: source.topic, key, value: `${number} ${value}` });
        if (answer.outcome === 'ok') produced++;
      }),
    );
  const tick = async (began: number, round: number): Promise<void> => {
    const due = Math.floor((settings.arrivalsPerSecond * round * tickMs) / 1000);
    await send(settings.startRecords + due - sent);
    await wait(Math.max(0, began + round * tickMs - clock.monotonic()));
  };
  const began = clock.monotonic();
  await send(settings.startRecords);
  let round = 1;
  const points: (readonly [number, number])[] = [];
  for (; round * tickMs <= settings.awayMs; round++) {
    await tick(began, round);
    points.push([clock.monotonic() - began - settings.awayMs, produced]);
  }

  // #excerpt layouts
  let isStopping = false;
  const perPartition = new Map<number, number>();
  const environment = (process: string): Environment => ({
    client: counted(target.app(process).client(CLIENT), temporary.topic, perPartition),
    wait,
    step: async () => {},
    get isStopping() {
      return isStopping;
    },
  });
  const store = new Store(() => effects++);
  const handle = async (record: PolledRecord): Promise<void> => {
    await work();
    if (layout === 'by-key') store.applyOnce('', record);
    else store.apply('', record);
  };
  const consumers = layout === 'unchanged' ? 1 : FACTOR;
  const reads = isDispatched ? temporary : source;
  let ready = 0;
  const running = Array.from({ length: consumers }, (_, at) =>
    consume(
      environment(`c${at}`),
      {
        ...reads,
        pollMs,
        heartbeatIntervalMs: settings.heartbeatIntervalMs,
        maxPollRecords: POLL_RECORDS,
        onAssigned: (partitions) => (ready += partitions.length > 0 ? 1 : 0),
      },
      handle,
    ),
  );
  // #end
  const mark = effects;
  if (isDispatched) while (ready < FACTOR) await wait(pollMs / 2);
  const dispatch = layout === 'by-key' ? dispatchByKey : dispatchRoundRobin;
  if (isDispatched) {
    const to = { topic: temporary.topic, partitions: FACTOR };
    running.push(dispatch(environment('d1'), { ...source, pollMs }, to));
  }

  const start = clock.monotonic();
  const backlog = produced - mark;
  let isArriving = true;
  const arriving = (async () => {
    // Do not send a burst to make up for the time spent joining.
    const from = start - round * tickMs;
    const skipped = sent - settings.startRecords - Math.floor((settings.arrivalsPerSecond * round * tickMs) / 1000);
    for (let next = round + 1; isArriving; next++) {
      const due = Math.floor((settings.arrivalsPerSecond * next * tickMs) / 1000) + skipped;
      await send(settings.startRecords + due - sent);
      await wait(Math.max(0, from + next * tickMs - clock.monotonic()));
    }
  })();
  // Every layout has the same finish line: the arrivals of one tick, and one record in progress.
  const floor = Math.ceil((settings.arrivalsPerSecond * tickMs) / 1000) + 1;
  points.push([0, backlog]);
  while (produced - effects > floor && clock.monotonic() - start < settings.drainMsMax) {
    await wait(tickMs);
    points.push([clock.monotonic() - start, produced - effects]);
  }
  const drainMs = clock.monotonic() - start;
  const left = produced - effects;
  isArriving = false;
  await arriving;
  isStopping = true;
  await Promise.all(running);
  await producer.close();
  if (left > floor) throw new Error(`The drain ${name} had ${left} records left after ${settings.drainMsMax} ms`);
  const forwarded = [...perPartition.values()];
  const total = forwarded.reduce((sum, count) => sum + count, 0);
  return {
    layout,
    points,
    backlog,
    drainMs,
    largestShare: total === 0 ? 1 : Math.max(...forwarded) / total,
    effects,
  };
}

/** Counts the records forwarded to each partition. */
function counted(client: ClientDriver, topic: string, perPartition: Map<number, number>): ClientDriver {
  return {
    ...client,
    producer: async (settings) => {
      const producer = await client.producer(settings);
      return {
        ...producer,
        send: async (record) => {
          const answer = await producer.send(record);
          if (answer.outcome === 'ok' && record.topic === topic) {
            perPartition.set(answer.partition, (perPartition.get(answer.partition) ?? 0) + 1);
          }
          return answer;
        },
      };
    },
  };
}

export interface Prediction {
  readonly drainMs: number;
  readonly capacityPerSecond: number;
}

/**
 * backlog / (consume rate − produce rate). With dispatch by key, this applies to the fullest partition and one
 * consumer.
 */
export function predictDrain(
  curve: Pick<DrainCurve, 'layout' | 'backlog' | 'largestShare'>,
  recordMs: number,
  arrivalsPerSecond: number,
): Prediction {
  const one = 1000 / recordMs;
  const isSpread = curve.layout === 'round-robin' || curve.layout === 'by-key';
  const capacityPerSecond = isSpread ? one / Math.max(curve.largestShare, 1 / FACTOR) : one;
  return { capacityPerSecond, drainMs: drainSeconds(curve.backlog, capacityPerSecond, arrivalsPerSecond) * 1000 };
}
