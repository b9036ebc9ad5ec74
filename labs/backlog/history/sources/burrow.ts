/** Reads the responses of Burrow's HTTP API for a group: `/lag`, `/status` and the consumer detail. */
import { largest, sum } from '@mqlab/bench/capacity/drain/lists.ts';
import * as v from 'valibot';
import { type Place, quoted } from './messages.ts';
import { type Sheet, setOwner } from './sheet.ts';
import { exactStamp } from './stamps.ts';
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

  // A response has no time of its own. While the group commits, its latest commit is close to it.
  const latest = largest([...partitions, maxlag], (each) => each?.end?.timestamp ?? 0);
  const row = transcript.rowFor(place, true, latest > 0 ? exactStamp(latest / 1000, 'utc') : null);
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
