/**
 * Finds the scrape targets that are the same broker, as with two Prometheus replicas or two jobs.
 *
 * Labels alone do not tell, because different brokers can share an `instance` such as `localhost:7071`. Counters alone
 * do not tell, because evenly loaded brokers have almost equal ones. Two targets are duplicates if their counters agree
 * and they have the same process start time. Without a start time, they need the same `instance` or `pod`.
 */

import { escapeRegExp } from '@mqlab/core/support/regexp.ts';
import type { Labels, Sample } from '../../../common/prometheus/query.ts';
import { namedLike, type Reader } from '../../../common/prometheus/reader.ts';
import type { Meter } from './meters.ts';

export interface Targets {
  /** The labels of one target per broker. */
  readonly distinct: readonly Labels[];
  /** The labels that differ between duplicates with the same `instance`. Take the `max without` them. */
  readonly replicaLabels: readonly string[];
  /** Leaves out the duplicates that have another `instance`. It is empty if there are none. */
  readonly matcher: string;
}

/** Values by time. */
type Timeline = Map<number, number>;

interface Target {
  readonly labels: Labels;
  /** The range of the target's counter in each window. */
  readonly lowest: Timeline;
  readonly highest: Timeline;
  readonly startTime: Timeline | undefined;
}

const STEPS_MAX = 300;
const START_TIMES = ['process_start_time_seconds', 'java_lang_runtime_starttime'];

function timelinesOf(samples: readonly Sample[]): Map<Labels, Timeline> {
  const timelines = new Map<Labels, Timeline>();
  for (const { labels, time, value } of samples)
    timelines.set(labels, (timelines.get(labels) ?? new Map()).set(time, value));
  return timelines;
}

/** An exporter's rules may add labels to Kafka's metrics that the metrics of the process lack. */
function find(timelines: Map<Labels, Timeline>, target: Labels): Timeline | undefined {
  for (const [labels, timeline] of timelines)
    if (Object.keys(labels).every((name) => name === '__name__' || labels[name] === target[name])) return timeline;
  return undefined;
}

async function targetsOf(reader: Reader, meter: Meter, windowSeconds: number): Promise<Target[]> {
  const read = async (expression: string): Promise<Map<Labels, Timeline>> =>
    timelinesOf(await reader.timeline(expression, Math.max(windowSeconds, reader.seconds / STEPS_MAX)));
  const counter = (aggregate: string): string =>
    `sum without (topic) (${aggregate}_over_time(${reader.series(...meter.matchers)}[${windowSeconds}s]))`;
  const lowest = await read(counter('min'));
  if (lowest.size === 1)
    return [...lowest].map(([labels, each]) => ({ labels, lowest: each, highest: each, startTime: undefined }));
  const keyOf = (labels: Labels): string => JSON.stringify(Object.entries(labels).sort());
  const highest = new Map([...(await read(counter('max')))].map(([labels, each]) => [keyOf(labels), each]));
  const starts = START_TIMES.map((name) => `last_over_time(${reader.series(namedLike(name))}[${windowSeconds}s])`);
  const startTimes = await read(`(${starts.join(' or ')}) and on (job, instance) ${counter('max')}`);
  return [...lowest].map(([labels, each]) => ({
    labels,
    lowest: each,
    highest: highest.get(keyOf(labels)) ?? each,
    startTime: find(startTimes, labels),
  }));
}

/** A majority, because two scrapes see a restart or a new topic at different times. */
function holdsMostly(a: Timeline, b: Timeline, holds: (time: number) => boolean): boolean {
  const common = [...a.keys()].filter((time) => b.has(time));
  return common.filter(holds).length > common.length / 2;
}

function isDuplicate(a: Target, b: Target): boolean {
  const [first, second] = [a.startTime, b.startTime];
  const isSameProcess =
    first !== undefined && second !== undefined
      ? holdsMostly(first, second, (time) => first.get(time) === second.get(time))
      : ['instance', 'pod'].some((name) => a.labels[name] !== undefined && a.labels[name] === b.labels[name]);
  const overlaps = (time: number): boolean =>
    a.lowest.get(time)! <= b.highest.get(time)! && b.lowest.get(time)! <= a.highest.get(time)!;
  return isSameProcess && holdsMostly(a.lowest, b.lowest, overlaps);
}

/** Puts the job with the longest history first, so that all brokers are read from the same job where possible. */
function inOrderOfPreference(targets: readonly Target[]): Target[] {
  const jobOf = ({ labels }: Target): string => labels.job ?? '';
  const steps = new Map<string, number>();
  for (const each of targets) steps.set(jobOf(each), (steps.get(jobOf(each)) ?? 0) + each.lowest.size);
  return [...targets].sort(
    (a, b) =>
      steps.get(jobOf(b))! - steps.get(jobOf(a))! || jobOf(a).localeCompare(jobOf(b)) || b.lowest.size - a.lowest.size,
  );
}

export async function findTargets(reader: Reader, bytesIn: Meter, windowSeconds: number): Promise<Targets> {
  const targets = inOrderOfPreference(await targetsOf(reader, bytesIn, windowSeconds));
  const distinct: Target[] = [];
  const replicaLabels = new Set<string>();
  const aliases = new Set<string>();
  for (const target of targets) {
    const { labels } = target;
    const original = distinct.find((each) => isDuplicate(each, target))?.labels;
    if (original === undefined) distinct.push(target);
    else if (original.instance !== labels.instance) aliases.add(labels.instance ?? '');
    else
      for (const name of Object.keys({ ...original, ...labels }))
        if (original[name] !== labels[name]) replicaLabels.add(name);
  }
  for (const { labels } of distinct) aliases.delete(labels.instance ?? '');
  const pattern = [...aliases].map(escapeRegExp).join('|');
  return {
    distinct: distinct.map(({ labels }) => labels),
    replicaLabels: [...replicaLabels],
    matcher: aliases.size === 0 ? '' : `instance!~${JSON.stringify(pattern)}`,
  };
}
