/**
 * Charts log end offsets, the high watermark and the ISR while a follower lags, leaves and rejoins, and the leader
 * fails (C41, C42, C43).
 *
 * Invariant: node state is sampled every few virtual milliseconds, and the ISR comes from metadata. Each consumed
 * record is compared with the high watermark at that time.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import type { AxisMark, GanttBar, GanttChart, LineChart } from '@mqlab/reports/chart-spec.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { measured } from '../../../kit/figures.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { connect, stateOf, topicOn, until, viewOf } from './cluster.ts';

const TOPIC = 'watermark';
const NODES = [1, 2, 3] as const;
const SAMPLE_MS = 20;
const WRITE_MS = 40;
const POLL_MS = 20;

interface Sample {
  readonly ms: number;
  /** Log end offsets by node, or null while it is down. */
  readonly ends: readonly (number | null)[];
  readonly leader: number | null;
  readonly highWatermark: number | null;
  readonly inSync: readonly number[];
  /** The ISR did not change during the sample. */
  readonly isSettled: boolean;
}

interface WatermarkPicture {
  readonly charts: Readonly<Record<string, LineChart | GanttChart>>;
  readonly figures: Readonly<Record<string, Figure>>;
  readonly lagHolds: boolean;
  readonly watermarkHolds: boolean;
  readonly returnHolds: boolean;
}

/**
 * Needs three simulated brokers with this replica.lag.time.max.ms. A dedicated controller lets an isolated broker keep
 * its session.
 */
export async function watermarkPicture(target: Target, lagMs: number): Promise<WatermarkPicture> {
  const { clock } = target;
  const shape = connect(target, 'writer');
  await topicOn(shape, target, TOPIC, [[1, 2, 3]]);
  const producer = await shape.app.client('mqlab').producer({ acks: 1, lingerMs: 0, requestTimeoutMs: 500 });
  const began = clock.monotonic();
  const now = (): number => Math.round(clock.monotonic() - began);
  const samples: Sample[] = [];
  const marks: AxisMark[] = [];
  const mark = (label: string, tone: AxisMark['tone'] = 'neutral'): void => {
    marks.push({ at: now(), label, tone });
  };
  let isOver = false;
  let polled = 0;
  let beyond = 0;
  let isWriting = true;
  const writing = (async () => {
    for (let i = 0; !isOver; i++) {
      if (isWriting) void producer.send({ topic: TOPIC, partition: 0, key: null, value: `v${i}` });
      await sleep(clock, WRITE_MS);
    }
  })();
  const sampling = (async () => {
    while (!isOver) {
      samples.push(await sample(target, now()));
      await sleep(clock, SAMPLE_MS);
    }
  })();
  const reading = (async () => {
    const consumer = await target
      .app('reader')
      .client('mqlab')
      .consumer({
        partitions: [{ topic: TOPIC, partition: 0 }],
        offsetReset: 'earliest',
        autoCommit: false,
        requestTimeoutMs: 500,
      });
    while (!isOver) {
      for (const { offset } of await consumer.poll(POLL_MS)) {
        polled++;
        const highest = Math.max(...NODES.map((id) => viewOf(target, id, TOPIC)?.highWatermark ?? 0));
        if (offset >= highest) beyond++;
      }
    }
  })();

  await sleep(clock, 300);
  mark('replica 3 lags', 'warn');
  for (const id of [1, 2]) target.slowLink(id, 3, { latencyMs: 60 });
  await sleep(clock, 500);
  mark('replica 3 is isolated', 'bad');
  const cutAt = now();
  for (const id of [1, 2]) target.cutNodes(id, 3);
  await until(target, async () => !(await stateOf(target, TOPIC)).inSyncReplicas.includes(3), 60_000, SAMPLE_MS);
  const leftAfter = now() - cutAt;
  mark('it leaves the ISR', 'warn');
  await sleep(clock, 500);
  mark('it reconnects', 'good');
  const healedAt = now();
  for (const id of [1, 2]) target.healNodes(id, 3);
  await until(target, async () => (await stateOf(target, TOPIC)).inSyncReplicas.includes(3), 60_000, SAMPLE_MS);
  const backAfter = now() - healedAt;
  mark('it rejoins the ISR', 'good');
  await sleep(clock, 300);

  // The isolated leader accepts acks=1 writes, and then fails.
  const { leader } = await stateOf(target, TOPIC);
  const others = NODES.filter((id) => id !== leader);
  const controllers = target.nodes.filter(({ isController }) => isController).map(({ id }) => id);
  for (const id of [...others, ...controllers]) target.cutNodes(leader!, id);
  mark('the leader is isolated', 'bad');
  await until(target, async () => ![null, leader].includes((await stateOf(target, TOPIC)).leader), 60_000, SAMPLE_MS);
  mark('a new leader is elected', 'warn');
  await sleep(clock, 200);
  isWriting = false;
  await sleep(clock, 600);
  const endBefore = viewOf(target, leader!, TOPIC)?.logEndOffset ?? 0;
  const committed = viewOf(target, leader!, TOPIC)?.highWatermark ?? 0;
  isWriting = true;
  mark('the old leader reconnects', 'good');
  for (const id of [...others, ...controllers]) target.healNodes(leader!, id);
  let lowest = endBefore;
  await until(
    target,
    async () => {
      lowest = Math.min(lowest, viewOf(target, leader!, TOPIC)?.logEndOffset ?? lowest);
      return (await stateOf(target, TOPIC)).inSyncReplicas.length === 3;
    },
    60_000,
    1,
  );
  mark('it rejoins the ISR', 'good');
  await sleep(clock, 300);
  isOver = true;
  await Promise.all([writing, sampling, reading]);
  await producer.close();
  await shape.admin.close();

  const cutOff = endBefore - lowest;
  // The leader learns of an ISR change just before the metadata does, so skip samples next to a change.
  const judged = samples.filter((each, at) => {
    const around = [samples[at - 1] ?? each, samples[at + 1] ?? each];
    return each.isSettled && around.every((one) => one.leader === each.leader && `${one.inSync}` === `${each.inSync}`);
  });
  const outside = judged.filter(isBelowAbsent).length;
  const above = judged.filter(isAboveInSync).length;
  const source = `one simulator run, in simulated time, replica.lag.time.max.ms=${lagMs}, one record every ${WRITE_MS} ms with acks=1`;
  const of = (value: number, unit: string): Figure => measured(value, unit, source);
  return {
    figures: {
      'lag.left': of(leftAfter, 'ms'),
      'lag.limit': { value: lagMs, unit: 'ms', label: 'given', source: 'the setting in this run' },
      'lag.back': of(backAfter, 'ms'),
      'watermark.samples': of(judged.length, 'count'),
      'watermark.above.absent': of(outside, 'count'),
      'watermark.above.in-sync': of(above, 'count'),
      'watermark.polled': of(polled, 'count'),
      'watermark.polled.beyond': of(beyond, 'count'),
      'truncated.records': of(cutOff, 'count'),
      'truncated.to': of(lowest, 'count'),
      'truncated.watermark': of(committed, 'count'),
    },
    charts: { watermark: lineChart(samples, marks, source), 'in-sync': ganttChart(samples, marks, source) },
    lagHolds: leftAfter >= lagMs - WRITE_MS && leftAfter <= 1.6 * lagMs && backAfter < lagMs,
    watermarkHolds: above === 0 && outside > 0 && beyond === 0 && polled > 0,
    returnHolds: cutOff > 0 && lowest >= committed,
  };
}

async function sample(target: Target, ms: number): Promise<Sample> {
  const state = await target.partitionOf(TOPIC, 0);
  const views = NODES.map((id) => viewOf(target, id, TOPIC));
  const after = await target.partitionOf(TOPIC, 0);
  // Use the highest epoch, because a deposed leader still considers itself leader.
  const leading = views.filter((view) => view?.isLeader).toSorted((a, b) => b!.leaderEpoch - a!.leaderEpoch)[0] ?? null;
  return {
    ms,
    ends: views.map((view) => view?.logEndOffset ?? null),
    leader: state?.leader ?? null,
    highWatermark: leading?.highWatermark ?? null,
    inSync: state?.inSyncReplicas ?? [],
    isSettled: state !== null && JSON.stringify(state) === JSON.stringify(after),
  };
}

/** The high watermark exceeds the log end offset of an out-of-sync replica. */
function isBelowAbsent({ ends, highWatermark, inSync }: Sample): boolean {
  return NODES.some(
    (id, at) => !inSync.includes(id) && ends[at] !== null && highWatermark !== null && ends[at]! < highWatermark,
  );
}

/** The high watermark exceeds the log end offset of an in-sync replica. */
function isAboveInSync({ ends, highWatermark, inSync }: Sample): boolean {
  return NODES.some(
    (id, at) => inSync.includes(id) && ends[at] !== null && highWatermark !== null && ends[at]! < highWatermark,
  );
}

function lineChart(samples: readonly Sample[], marks: readonly AxisMark[], source: string): LineChart {
  const series = NODES.map((id, at) => ({
    name: `LEO of replica ${id}`,
    points: samples.filter(({ ends }) => ends[at] !== null).map(({ ms, ends }) => [ms, ends[at]!] as const),
    step: true,
  }));
  const watermark = samples
    .filter((each) => each.highWatermark !== null)
    .map((each) => [each.ms, each.highWatermark!] as const);
  return {
    type: 'line',
    title: 'Log end offsets (LEO) and the high watermark',
    caption:
      'The high watermark follows the slowest replica in the ISR. It stalls until the isolated replica leaves the ISR, and then passes it. The old leader truncates its unreplicated acks=1 records when it reconnects.',
    source,
    x: { name: 'time', unit: 'ms' },
    y: { name: 'offset', unit: '' },
    series: [...series, { name: 'high watermark', points: watermark, step: true, line: 'dashed' }],
    marks,
  };
}

function ganttChart(samples: readonly Sample[], marks: readonly AxisMark[], source: string): GanttChart {
  const bars: GanttBar[] = [];
  for (const [row, id] of NODES.entries()) {
    const groupOf = ({ leader, inSync }: Sample): string | null =>
      leader === id ? 'leads' : inSync.includes(id) ? 'in sync' : null;
    let open: { from: number; group: string } | null = null;
    for (const each of samples) {
      const group = groupOf(each);
      if (open !== null && open.group !== group) {
        bars.push({ row, from: open.from, until: each.ms, group: open.group });
        open = null;
      }
      if (open === null && group !== null) open = { from: each.ms, group };
    }
    if (open !== null) bars.push({ row, from: open.from, until: samples.at(-1)!.ms, group: open.group });
  }
  return {
    type: 'gantt',
    title: 'Leader and ISR over time',
    caption:
      'From the cluster’s metadata. A replica without a bar is out of sync. It may lack committed records and cannot be elected.',
    source,
    x: { name: 'time', unit: 'ms' },
    y: { name: 'replica', unit: '' },
    rows: NODES.map((id) => `replica ${id}`),
    bars,
    marks,
  };
}
