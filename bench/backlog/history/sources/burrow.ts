/** Reads the responses of Burrow's HTTP API for a group: `/lag`, `/status` and the consumer detail. */
import { largest, sum } from '@mqlab/core/support/lists.ts';
import * as v from 'valibot';
import { type Place, quoted } from './messages.ts';
import { type Sheet, setOwner } from './sheet.ts';
import { exactStamp, type Stamp } from './stamps.ts';
import type { Transcript } from './transcript.ts';

const commitSchema = v.nullish(
  v.object({ offset: v.number(), timestamp: v.nullish(v.number()), lag: v.nullish(v.number()) }),
);
const owner = { owner: v.optional(v.string()), client_id: v.optional(v.string()) };
const partitionSchema = v.object({
  ...owner,
  topic: v.string(),
  partition: v.number(),
  status: v.optional(v.string()),
  end: commitSchema,
  current_lag: v.optional(v.number()),
});
const detailSchema = v.object({
  ...owner,
  offsets: v.nullish(v.array(commitSchema)),
  'current-lag': v.optional(v.number()),
});
const request = v.optional(v.object({ url: v.optional(v.string()), uri: v.optional(v.string()) }));
const responseSchema = v.union([
  v.object({ error: v.literal(true), message: v.string(), request }),
  v.object({ topics: v.record(v.string(), v.array(detailSchema)), request }),
  v.object({
    status: v.object({
      cluster: v.optional(v.string()),
      group: v.string(),
      status: v.optional(v.string()),
      partitions: v.nullish(v.array(partitionSchema)),
      partition_count: v.optional(v.number()),
      maxlag: v.nullish(partitionSchema),
      totallag: v.optional(v.number()),
    }),
    request,
  }),
]);

type Partition = v.InferOutput<typeof partitionSchema>;

/** The latest commit of a response, and the log end offsets at the commits and since then. */
interface Commits {
  readonly seconds: number;
  readonly endOffsets: number;
  readonly arrivedSince: number;
}

const previousCommits = new WeakMap<Sheet, Commits>();
/** By how much the age of the latest commit may vary: two default commit intervals, or a share of the time between. */
const AGE_DRIFT = { seconds: 10, share: 0.1 } as const;

/**
 * A response has no time of its own. Its latest commit stands for that only if the group still commits, and the commit
 * is about as old as in the previous response. The records that arrived since a commit show its age.
 */
function stampOfCommits(sheet: Sheet, all: readonly (Partition | null | undefined)[]): Stamp | null {
  const partitions = all.flatMap((each) => (each?.end ? { ...each, end: each.end } : []));
  const now: Commits = {
    seconds: largest(partitions, ({ end }) => end.timestamp ?? 0) / 1000,
    endOffsets: sum(partitions, ({ end }) => end.offset + (end.lag ?? 0)),
    arrivedSince: sum(partitions, ({ end, current_lag }) => (current_lag ?? end.lag ?? 0) - (end.lag ?? 0)),
  };
  const before = previousCommits.get(sheet);
  previousCommits.set(sheet, now);
  if (now.seconds === 0) return null;
  if (before === undefined) return exactStamp(now.seconds, 'utc');
  const elapsed = Math.abs(now.seconds - before.seconds);
  const drift = Math.abs(now.arrivedSince - before.arrivedSince);
  const driftSeconds = drift && (drift * elapsed) / Math.abs(now.endOffsets - before.endOffsets);
  const isStopped = partitions.every(({ status }) => status === 'STOP');
  const isSteady = elapsed > 0 && !isStopped && driftSeconds <= Math.max(AGE_DRIFT.seconds, AGE_DRIFT.share * elapsed);
  return isSteady ? exactStamp(now.seconds, 'utc') : null;
}

/** Returns false if the document is not such a response. */
export function readBurrow(sheet: Sheet, transcript: Transcript, place: Place, document: unknown): boolean {
  const isStatus = typeof document === 'object' && document !== null && 'totallag' in document;
  const { success, output } = v.safeParse(responseSchema, isStatus ? { status: document } : document);
  if (!success) return false;
  const url = output.request?.url ?? output.request?.uri ?? '';
  const [, inCluster, inGroup, endpoint] = /\/kafka\/([^/]+)\/consumer\/([^/]+)(?:\/(\w+))?/.exec(url) ?? [];
  const status = 'status' in output ? output.status : undefined;
  const [group, cluster] = [status?.group ?? inGroup ?? null, status?.cluster ?? inCluster ?? ''];
  if (!sheet.clusters.selects({ cluster })) return true;
  if ('error' in output) {
    if (sheet.wants(group)) transcript.read(`Error while reading Burrow: ${output.message}`, place);
    return true;
  }
  const partitions: Partition[] =
    'status' in output
      ? (output.status.partitions ?? [])
      : Object.entries(output.topics).flatMap(([topic, own]) =>
          own.map((each, partition) => ({
            ...each,
            topic,
            partition,
            end: each.offsets?.findLast(Boolean),
            current_lag: each['current-lag'],
          })),
        );
  const { partition_count: count = partitions.length, totallag, maxlag } = status ?? {};
  // `/status` lists only the partitions that are not OK.
  const isTotal =
    totallag !== undefined &&
    (endpoint === 'status' ||
      (endpoint === undefined && partitions.length < count && partitions.every((each) => each.status !== 'OK')));
  const total =
    isTotal || partitions.length === 0 ? sheet.track({ group, topic: null, partition: null, rest: '' }) : null;
  const tracks = partitions.map(({ topic, partition }) =>
    isTotal ? null : sheet.track({ group, topic, partition, rest: '' }),
  );
  if (!sheet.wants(group)) return true;
  sheet.clusters.add({ cluster });

  const row = transcript.rowFor(place, true, stampOfCommits(sheet, partitions.length > 0 ? partitions : [maxlag]));
  if (isTotal && status?.status !== 'NOTFOUND') total?.lag.set(row, totallag);
  const lagOf = ({ end, current_lag }: Partition): number =>
    end ? (current_lag ?? end.lag ?? Number.NaN) : Number.NaN;
  for (const [at, each] of partitions.entries()) {
    const { topic, partition, end, status = 'OK' } = each;
    if (status !== 'OK' && topic === (sheet.flags.topic ?? topic))
      sheet.omit('source-warning', `Burrow ${quoted(status)} ${topic}-${partition}`, row);
    const track = tracks[at];
    if (!track) continue;
    track.lag.set(row, lagOf(each));
    if (end) track.end.set(row, end.offset + lagOf(each));
    setOwner(track, row, each.owner === undefined ? undefined : `${each.client_id ?? ''}${each.owner}` || null);
  }
  if ((status?.status ?? 'OK') !== 'OK' && partitions.every((each) => (each.status ?? 'OK') === 'OK'))
    sheet.omit('source-warning', `Burrow ${quoted(status!.status!)}`, row);
  if (!isTotal && partitions.length < count) sheet.omit('missing-rows', `partition_count ${count}`, row);
  else if (!isTotal && totallag! > sum(partitions, (each) => lagOf(each) || 0))
    sheet.omit('missing-rows', `totallag ${totallag}`, row);
  return true;
}
