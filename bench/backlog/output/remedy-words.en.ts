/** The English text about loss, remedies and the rehearsal. */

import { size } from '../../common/measure/quantities.ts';
import type { Outcome, RemedyName } from '../model/remedies.ts';
import type { Loss } from '../model/retention.ts';
import type { Kill, Rehearsal } from '../rehearsal/result.ts';
import type { Role } from '../remedy/actions.ts';
import { about, atMost, count, percent } from './quantities.ts';
import { counted, time } from './units.en.ts';

const remedies: Readonly<Record<RemedyName, (size: number) => string>> = {
  wait: () => 'No change',
  consumers: (n) => counted(n, 'consumer'),
  queues: (n) => `${count(n)} in-memory queues per consumer`,
  'fan-out': (n) => `Fan-out by key, ${count(n)} partitions`,
  'round-robin': (n) => `Round-robin, ${count(n)} partitions`,
  skip: () => 'Skip now, replay later',
};

const explained: Readonly<Record<RemedyName, (size: number, isByKey: boolean) => string>> = {
  wait: () => 'Leave the consumers as they are.',
  consumers: (n) => `Run ${counted(n, 'consumer')}.`,
  queues: (n, isByKey) =>
    `Give each consumer ${count(n)} in-memory queues, ${isByKey ? 'by key' : 'filled in turn'}, with one thread each. This helps only if the handler waits for I/O (otherwise add --cpu-bound).`,
  'fan-out': (n) =>
    `Forward the records by key to a temporary topic with ${count(n)} partitions and as many consumers.`,
  'round-robin': (n) =>
    `Forward the records round-robin to a temporary topic with ${count(n)} partitions and as many consumers. This reorders the records.`,
  skip: () => 'Continue at the log end offsets, and replay the skipped records with a second group.',
};

const limits: Readonly<Record<NonNullable<Outcome['limit']>, string>> = {
  partitions: 'partitions',
  'hot-key': 'hot key',
  'no-key': 'no keys',
  'key-runs': 'key runs',
  dispatcher: 'dispatcher',
  downstream: 'downstream',
  disk: 'disk space',
};

const roles: Readonly<Record<Kill['role'], string>> = { consumer: 'a consumer', dispatcher: 'a dispatcher' };

const members = (n: number | null): string => (n === null ? 'the consumers' : counted(n, 'consumer'));

const start: Readonly<Record<Role, (n: number | null, group: string, topics: string) => string>> = {
  consumers: (n, group) => `Run ${members(n)} in the group ${group}.`,
  workers: (n, group, topic) => `Run ${members(n)} of ${topic} in the new group ${group}.`,
  dispatchers: (n, group, topics) =>
    `Run ${counted(n!, 'dispatcher')} of ${topics} in the group ${group}, with the original consumers' isolation.level.`,
  replayers: (n, group) =>
    `Run ${members(n)} in the group ${group}, up to those end offsets. Start before retention deletes the records, and before the group's offsets expire. Old records now arrive after newer ones, so the handler must compare versions.`,
};

const soon = (seconds: number): string => (seconds < 1 ? 'at any moment' : `in ${time(seconds)}`);

export const remedyEn = {
  remedies,
  explained,
  limits,
  noLoss: 'No unread record expires.',
  noLossAssumed:
    "Nothing expires with the given or assumed retention. Check the topic's retention.ms, retention.bytes and cleanup.policy.",
  tombstones: (topics: string, seconds: number) =>
    `delete.retention.ms can remove unread tombstones of ${topics} ${soon(seconds)}. The group then never learns of those deletions.`,
  olderValues: (topics: string) => `Compaction of ${topics} can remove an unread value if its key has a newer one.`,
  losesTombstones: 'Compaction can remove unread tombstones first.',
  tiered: (topics: string) =>
    `With the tiered storage of ${topics}, local.retention.* loses nothing, but remote reads may be slower.`,
  offsetsExpire: 'The offsets of an empty group expire after offsets.retention.minutes (7 days by default).',
  delayCompaction: (topics: string, seconds: number) => `Raise min.compaction.lag.ms of ${topics} to ${time(seconds)}.`,
  unlessLatestOnly: "Skip that if the handler needs only each key's latest value.",
  resetFirst: 'Make sure that every consumer has auto.offset.reset=earliest before any starts or restarts.',
  wouldSkip: (partitions: string, records: number) =>
    `The default skips ${counted(records, 'record')}, because there is no valid committed offset for ${partitions}.`,
  lossUnchecked: 'Not fully checked. See Notes.',
  ifStill: 'If the group does not move:',
  loss: ({ cause, seconds, records }: Loss, partition: string) =>
    `${cause} can delete unread records ${soon(seconds)}, first in ${partition}. ` +
    (records === Infinity ? 'The loss then continues.' : `About ${about(Math.round(records))} can be lost.`),
  lossIfLatest: (records: number) =>
    `With auto.offset.reset=latest, the group then skips its whole lag, about ${about(Math.round(records))} records.`,

  columns: ['Remedy', 'Time', 'Expired', 'Calls/s', 'Order', 'Duplicates', 'Limit'],
  orders: { kept: 'kept', 'per-key': 'per key', lost: 'reordered' },
  duplicates: { unchanged: 'as now', rebalance: 'on rebalance', crash: 'on crash', replay: 'on replay' },
  moreConsumers: 'More consumers',
  rateLimitOnly: 'Rate limit only',
  withRateLimit: 'That is with a rate limit, which the consumers need.',
  sameConsumers: 'Keep the number of consumers.',
  needsRateLimit: (calls: number) => `Add a rate limit of ${atMost(calls)} calls/s for all consumers together.`,
  needsPolls: (settings: string) => `Java consumers need ${settings}, or a poll can take too long.`,
  orderLabel: 'Order',
  allKeyless:
    "The sampled records have no key, so their only order is their partition's. More threads cannot speed that up.",
  partlyKeyless: (share: number) =>
    `${percent(share)} of the records have no key. "Per key" keeps those of each partition in order on one thread, but not relative to keyed records.`,
  keysUnseen:
    'Assumed that the records have keys, and that only the order within a key matters. Records without a key stay in order, and get no faster.',
  keyRuns: 'Long runs of one key fill one queue and block the others. Try a larger --queue-capacity.',
  ifAnyOrder: (seconds: number) => `If order does not matter, add --any-order: round-robin takes ${time(seconds)}.`,
  compacted: 'possible',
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
  missed: (seconds: number, isOrdered: boolean) =>
    `No remedy ${isOrdered ? 'that keeps the order ' : ''}catches up in ${time(seconds)}.`,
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
    `Of ${counted(produced, 'record')}: ${count(lost)} lost, ${count(duplicated)} duplicated, ${count(reordered)} reordered.`,
  failed: 'FAILED: do not follow these steps.',
  calls: (calls: number, limit: number) =>
    `At your scale, it made up to ${about(calls)} calls/s, with ${atMost(limit)} allowed.`,
  replayed: 'The keys came in the order of the sample.',
  hadKeyless: (records: number) => `${counted(records, 'record')} had no key.`,
  hadInvalidOffsets: (partitions: number) => `${counted(partitions, 'partition')} had no valid committed offset.`,
  expiryUntested: 'Retention and compaction were not rehearsed.',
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
    logGrows: 'The log grows meanwhile.',
    compactionDeadline: 'This also raises max.compaction.lag.ms, so check any deadline for erasing data.',
    saveOffsets:
      'Save the committed offsets. If they expire, restore them with --from-file, or the group reads the whole log again.',
    copyOffsets: 'Save the committed offsets, and copy them to a new group. Continue only if that group shows the lag.',
    throttle: (calls: number) =>
      `Limit all consumers together to ${atMost(calls)} calls/s, with a shared rate limiter.`,
    queues: (n: number, capacity: number) =>
      `In each consumer, create ${count(n)} queues of ${counted(capacity, 'record')}, with one thread each.`,
    queueByKey:
      "Choose the queue from the high bits of the key's hash, because a partition's keys share its remainder.",
    watermark: 'Commit each partition only up to its lowest unfinished record.',
    backpressure:
      'While a queue is full, pause the partitions and keep polling. On revocation, drop the queued records, wait for those in progress, and commit.',
    dispatcher: (topic: string) =>
      `Write a dispatcher that copies each record unchanged to ${topic}, with acks=all and enable.idempotence=true. It adds the source topic, partition and offset as headers, and commits after the acknowledgements.`,
    partitionByKey: 'It chooses the partition by key.',
    byPartition: "A record without a key uses its partition's name, which keeps those in order.",
    inTurn: 'The records are distributed in turn, which reorders them.',
    start,
    deduplicate:
      'They drop a record if they have already processed its source topic, partition and offset, which are in its headers.',
    severalTopics: 'It mixes several topics, so they choose the deserializer and the handler by the source topic.',
    noPartitions: 'Do not add partitions: existing records stay where they are.',
    uncommitted: (partitions: string) =>
      `They read ${partitions} from the log start, for lack of a committed offset. If those records are not wanted, commit an offset first.`,
    ifNoFaster:
      'If the consume rate does not rise, that system is the limit: switch back, and give --downstream-limit.',
    smallPolls:
      'A larger poll can exceed max.poll.interval.ms. If max.poll.records is already lower, keep it. librdkafka has no such setting.',
    settings: 'All of them need:',
    stop: {
      consumers: 'Stop the original consumers, and wait until the group has no members.',
      dispatchers: 'Switch back: when both groups have little lag, stop the dispatchers.',
      workers: 'Only then stop the temporary consumers.',
    },
    notRolling: 'A rolling restart is safe only if all of them already have auto.offset.reset=earliest.',
    plain: {
      'make-idempotent':
        'Make the handler idempotent, and commit only processed records. A crash or a rebalance repeats those after the last commit.',
      'create-topic':
        'Create the temporary topic, and add any max.message.bytes or min.insync.replicas of the original. If the name is taken, choose another one in all steps.',
      watch: 'Watch the lag and the downstream system.',
      drain:
        "Wait until the temporary group's lag is zero in every partition that has records. Otherwise new records overtake older ones.",
      'scale-back': 'Switch back: when the lag is gone, return to the earlier number of consumers or threads.',
      'stay-scaled': 'Do not switch back when the lag is gone. The earlier group could not keep up.',
      'delete-topic': 'Delete the temporary topic.',
      'skip-to-end': 'Move the group to the log end offsets, and keep the output.',
      restore:
        'When the whole backlog is processed, restore the settings. If the topic had no setting of its own, use --delete-config.',
    },
  },
};
