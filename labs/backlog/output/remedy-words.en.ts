/** The English text about loss, remedies and the rehearsal. */
import type { Outcome, RemedyName } from '@mqlab/bench/capacity/drain/remedies.ts';
import type { Loss } from '@mqlab/bench/capacity/drain/retention.ts';
import type { Kill, Rehearsal } from '../rehearsal/rehearse.ts';
import { about, count, percent, size } from './quantities.ts';
import { counted, time } from './units.en.ts';

const remedies: Readonly<Record<RemedyName, (size: number) => string>> = {
  wait: () => 'No change',
  consumers: (n) => counted(n, 'consumer'),
  queues: (n) => `${count(n)} in-memory queues per consumer`,
  'fan-out': (n) => `Fan-out by key, ${count(n)} partitions`,
  'round-robin': (n) => `Round-robin, ${count(n)} partitions`,
  skip: () => 'Skip now, replay later',
};

const explained: Readonly<Record<RemedyName, (size: number) => string>> = {
  wait: () => 'Leave the consumers as they are.',
  consumers: (n) => `Run ${counted(n, 'consumer')}.`,
  queues: (n) =>
    `Give each consumer ${count(n)} in-memory queues, by key, with one thread each. This helps only if the handler waits for I/O (otherwise add --cpu-bound).`,
  'fan-out': (n) =>
    `Forward the records by key to a temporary topic with ${count(n)} partitions and as many consumers.`,
  'round-robin': (n) =>
    `Forward the records round-robin to a temporary topic with ${count(n)} partitions and as many consumers. This reorders the records of a key.`,
  skip: () => 'Continue at the log end offsets, and replay the skipped records with a second group.',
};

const limits: Readonly<Record<NonNullable<Outcome['limit']>, string>> = {
  partitions: 'partitions',
  'hot-key': 'hot key',
  dispatcher: 'dispatcher',
  downstream: 'downstream',
  disk: 'disk space',
};

const roles: Readonly<Record<Kill['role'], string>> = { consumer: 'a consumer', dispatcher: 'the dispatcher' };

export const remedyEn = {
  remedies,
  explained,
  limits,
  noLoss: (isAssumed: boolean): string =>
    `No unread record expires${isAssumed ? ', under the assumptions in Notes' : ''}.`,
  lossUnchecked: 'Not fully checked. See Notes.',
  ifStill: 'If the group does not move:',
  loss: ({ cause, seconds, records }: Loss, partition: string) =>
    `${cause} can delete unread records ${seconds < 1 ? 'at any moment' : `in ${time(seconds)}`}, first in ${partition}. ` +
    (records === Infinity ? 'The loss then continues.' : `About ${about(Math.round(records))} can be lost.`),
  lossIfLatest: (records: number) =>
    `With auto.offset.reset=latest, the group then skips its whole lag, about ${about(Math.round(records))} records.`,

  columns: ['Remedy', 'Time', 'Expired', 'Calls/s', 'Order', 'Duplicates', 'Limit'],
  orders: { kept: 'kept', 'per-key': 'per key', lost: 'reordered' },
  duplicates: { unchanged: 'as now', rebalance: 'on rebalance', crash: 'on crash', replay: 'on replay' },
  moreConsumers: 'More consumers',
  estimate: about,
  endless: 'ongoing',
  raise: (topics: string, seconds: number | null, bytes: number | null) =>
    `Raise the retention of ${topics} to at least ${[seconds && time(seconds), bytes && `${size(bytes)} per partition`].filter(Boolean).join(' and ')}.`,
  theTopic: 'the topic',
  disk: (bytes: number, free: number) =>
    `That takes up to ${size(bytes)} more disk space${bytes > free ? `, but only ${size(free)} is free` : ''}.`,
  takes: (seconds: number, calls: number) =>
    `Drain time: ${time(seconds)}, at up to ${about(calls)} calls/s downstream.`,
  sizedFor: (seconds: number, isGiven: boolean) =>
    `${isGiven ? 'The' : 'Without --within, the'} remedies are sized for ${time(seconds)}, with no margin or time to deploy.`,
  tight: (spare: number) =>
    `Only ${percent(spare)} of the capacity is spare, so a small error in the rates means that it never catches up.`,
  missed: (seconds: number) => `No remedy that keeps the order of keys catches up in ${time(seconds)}.`,
  fastest: 'The fastest is this:',
  downstreamNeeded: (calls: number) =>
    `The downstream system would have to accept at least ${count(Math.ceil(calls))} calls/s.`,
  otherwise: 'Make the handler faster, for example with batched writes, or slow the producers.',
  fallsBehindAgain: (consumers: number) =>
    `The original consumers fall behind again after the switch back. They need at least ${counted(consumers, 'partition')} and consumers with an even load, or a faster handler.`,
  next: '--steps prints the commands, --rehearse tries the remedy, and --out DIR writes a report.',

  nothingToRehearse: 'Not run, because there is no remedy that catches up, or no backlog.',
  rehearsed: ({ run, measuredSeconds, produced, lost, duplicated, reordered }: Rehearsal) =>
    `Predicted ${about(run.predictedSeconds)} s, ${measuredSeconds === null ? 'but it had not caught up after twice that' : `measured ${about(measuredSeconds)} s`}. ` +
    `Of ${counted(produced, 'record')}: ${count(lost)} lost, ${count(duplicated)} duplicated, ${count(reordered)} reordered within their key.`,
  killed: (kills: readonly Kill[]): string =>
    kills.length === 0
      ? 'Nothing was killed.'
      : `It killed ${kills.map(({ role }) => roles[role]).join(' and ')} before a commit.`,
  deduplicated: (records: number) => `The consumers dropped ${counted(records, 'duplicate')} by source offset.`,
  needsIdempotence: 'Your handler must be idempotent.',
  setup: (records: number, consumers: number, of: number, ms: number) =>
    `It ran on mqlab's broker, with a lag of ${count(records)} and ${consumers < of ? `the slowest ${count(consumers)} of ` : ''}${counted(of, 'consumer')}. The handler was a wait of ${about(ms)} ms, not your code.`,
  timeScaled: (factor: number) => `All rates were multiplied by ${about(1 / factor)}.`,
  fewerArrivals: 'The produce rate was lowered, because this remedy has little spare capacity.',

  steps: {
    checkRetention: 'Look up the current limits first, and do not lower either of them.',
    startConsumers: (n: number) =>
      `Scale the group to ${counted(n, 'consumer')}. Do not add partitions: existing records stay where they are.`,
    queues: (n: number) =>
      `In each consumer, create ${count(n)} bounded queues with one thread each. Choose the queue from the high bits of the key's hash, because a partition's keys share its remainder. Spread records without a key evenly.`,
    watermark: 'Set enable.auto.commit=false. Commit each partition only up to its lowest unfinished record.',
    backpressure:
      'While a queue is full, pause the partitions and keep polling. On revocation, drop the queued records, wait for those in progress, and commit.',
    idempotent: 'Make the handler idempotent. A crash or a rebalance repeats the records after the last commit.',
    throttle: (calls: number) => `Limit all consumers together to ${about(calls)} calls/s.`,
    createTopic:
      'Create the temporary topic, and add any max.message.bytes or min.insync.replicas of the original. If the name is taken, choose another one in all steps.',
    stopConsumers: 'Stop the original consumers, and wait until the group has no members.',
    startWorkers: (n: number, group: string) =>
      `Start ${counted(n, 'consumer')} of the temporary topic in the new group ${group}, with auto.offset.reset=earliest.`,
    startDispatchers: (n: number, group: string) =>
      `Start ${counted(n, 'dispatcher')} in the group ${group}, with the original consumers' isolation.level, enable.auto.commit=false and auto.offset.reset=earliest. A dispatcher only forwards records, with acks=all and idempotence, and commits after the acknowledgements.`,
    byKey: 'It keeps the key, and uses the murmur2 partitioner (murmur2_random in librdkafka).',
    roundRobin: 'It sends to the partitions in turn.',
    origin: 'It adds the source topic, partition and offset as headers, by which the consumers deduplicate.',
    watch: 'Watch the lag and the downstream system.',
    scaleBack: 'Switch back: when the lag is gone, return to the earlier number of consumers or threads.',
    keepScaled: 'Do not switch back when the lag is gone. The earlier group could not keep up.',
    stopDispatchers:
      "Switch back: when both groups have little lag, stop the dispatchers. Then wait until the temporary group's lag is zero.",
    restart:
      'Only then stop the temporary consumers, and start the original ones. Otherwise new records overtake older ones.',
    deleteTopic: 'Delete the temporary topic.',
    restoreRetention:
      'When the lag is gone, restore the retention. If the topic had no setting of its own, use --delete-config.',
    saveOffsets: 'Save the committed offsets, and copy them to a new group. Continue only if that group shows the lag.',
    skipToEnd: 'Move the group to the log end offsets. Keep the output, and start the consumers again.',
    replay: (group: string) =>
      `Run consumers in the group ${group}, with auto.offset.reset=earliest, up to those end offsets, before retention deletes the records. Old records now arrive after newer ones, so the handler must compare versions.`,
  },
};
