/**
 * Describes the backlog of a live group.
 *
 * Invariant: it only reads. It joins no group, commits nothing and creates nothing. What it may not read becomes a note.
 */

import { ClientError } from '@mqlab/core/client/client-error.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import type { Partition, Topic } from '../model/backlog.ts';
import { partitioned } from '../model/keys.ts';
import {
  type Given,
  mergedNotes,
  type Note,
  noteOn,
  RETENTION_SECONDS_DEFAULT,
  type Sampled,
  type Situation,
  type Stall,
} from '../situation.ts';
import { type LogHistory, readLogHistory } from './log-history.ts';
import { type MemberState, membersOf, type PartitionState } from './members.ts';
import { commitAt, deletedAt, isBehind, lagAt, type Poll, positionAt, type Sample, spanOf } from './sample.ts';
import { type Source, sampleOffsets, type Watch } from './sample-offsets.ts';
import { type Records, sampleRecords } from './sample-records.ts';
import { COMMIT_SECONDS, mayBeDone, RARE_COMMIT_SECONDS } from './stalls.ts';
import { readStorage, type Storage } from './storage.ts';

export type Reading = Given & Watch;

/** Smaller shares of the lag are not worth a note. */
const NOTED_SHARE_MIN = 0.05;

export async function readGroup(source: Source, reading: Reading): Promise<Situation> {
  const { group } = reading;
  const sample = await sampleOffsets(source, reading).catch((error: unknown) => {
    const kind = error instanceof ClientError ? error.kind : '';
    if (kind !== 'GROUP_AUTHORIZATION_FAILED' && kind !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
    const resource = kind === 'GROUP_AUTHORIZATION_FAILED' ? `group ${group}` : `a topic of group ${group}`;
    throw new Error(`You lack the DESCRIBE permission on ${resource} (${(error as Error).message})`, { cause: error });
  });
  const storage = await readStorage(source, sample);
  return situationOfSample(
    sample,
    await sampleRecords(source, sample),
    storage,
    await readLogHistory(source, sample),
    reading,
  );
}

function situationOfSample(
  sample: Sample,
  records: Records,
  storage: Storage,
  past: LogHistory,
  given: Reading,
): Situation {
  const { places, rebalances, endedAtMs } = sample;
  const last = sample.polls.at(-1)!;
  const { members, notes } = membersOf(sample, records, past.produceRates, given.consumeRate);
  const states = members
    .flatMap(({ name, partitions }) => partitions.map((each) => ({ ...each, member: name })))
    .sort((a, b) => a.at - b.at);
  const topics = topicsOf(sample, records, storage, given);
  const givenKeys = new Map(
    [...sample.topics].map(([name, { partitions }]) => [
      name,
      given.keys && partitioned(given.keys, partitions.length),
    ]),
  );
  const partitions = states.map(({ at, member, lag, produceRate, consumeRate, stall }): Partition => {
    const { topic, partition: index } = places[at]!;
    const keyless = records.keyless(at);
    const committed = last.committed[at]! - sample.polls[0]!.committed[at]!;
    return {
      topic: topics.get(topic)!,
      index,
      member: stall === null ? member : null,
      lag,
      produceRate,
      cycle: past.history.arrivals.get(topic)?.cycle,
      consumeRate,
      commitRate: (committed * records.density('unread', at)) / spanOf(sample) || 0,
      keys: (keyless ? null : givenKeys.get(topic)?.[index]?.keys) ?? records.keys.get(at) ?? [],
      keyless,
      sequence: records.sequences.get(at),
      committed: committedOf(last, at),
      written: (storage.written.get(at) ?? []).map(([seconds, share]) => [seconds, share * lag]),
    };
  });
  const stalls = states.flatMap(({ at, member, stall, wait }): Stall[] =>
    stall === null
      ? []
      : [{ ...places[at]!, offset: positionAt(last, at), member, seconds: wait.stillSeconds, cause: stall }],
  );
  const isOverridden = given.retentionSeconds !== null || given.retentionBytes !== null;
  const consumers = Math.max(sample.members, members.filter(({ name }) => name !== null).length);
  return {
    backlog: { partitions, consumers, assignor: sample.assignor || 'range' },
    notes: mergedNotes([
      ...(rebalances > 0 ? [{ kind: 'rebalanced', value: spanOf(sample) } as const] : []),
      ...notes,
      ...noteOn('missing-partition', sample.added),
      ...past.notes,
      ...members.flatMap((member) => member.notes),
      ...recordNotes(sample, records, states, given),
      ...storageNotes(partitions, storage, given),
    ]),
    history: past.history,
    sampled: {
      group: given.group,
      seconds: spanOf(sample),
      endedAtMs,
      fetchedBytes: records.bytes,
      offsetLag: sum(states, ({ at }) => lagAt(last, at)),
      deletedOffsets: sum(states, ({ at }) => deletedAt(last, at)),
      freeDiskBytes: storage.freeDiskBytes,
      stalls,
      doubt: doubtOf(sample, members),
      errors: new Map(members.map(({ name, error }) => [name ?? '', error])),
      knownRetention: new Set(isOverridden ? [] : storage.cleanup.keys()),
    },
  };
}

function committedOf(poll: Poll, at: number): Partition['committed'] {
  if (poll.starts[at] === poll.ends[at]) return undefined;
  const state = commitAt(poll, at);
  return state === 'beyond-end' ? 'none' : state;
}

function topicsOf(sample: Sample, records: Records, storage: Storage, given: Given): Map<string, Topic> {
  return new Map(
    [...sample.topics].map(([name, { partitions }]) => {
      const read = storage.cleanup.get(name);
      const retention = {
        seconds: given.retentionSeconds ?? read?.retention.seconds ?? RETENTION_SECONDS_DEFAULT,
        bytes: given.retentionBytes ?? read?.retention.bytes ?? Infinity,
      };
      // The disks hold only a part of a tiered topic.
      const stored = read?.isTiered ? null : storage.bytesPerOffset.get(name);
      const recordBytes = given.recordBytes ?? records.recordBytes.get(name) ?? stored ?? null;
      const hashModulus = records.unhashed.has(name) ? 1 : partitions.length;
      return [
        name,
        { ...read, name, retention, recordBytes, hashModulus, replicas: partitions[0]?.replicas.length ?? 1 },
      ];
    }),
  );
}

function doubtOf(sample: Sample, members: readonly MemberState[]): Sampled['doubt'] {
  if (members.some(({ partitions }) => partitions.some(({ stall }) => stall === 'member-left'))) return null;
  const last = sample.polls.at(-1)!;
  const assigned = new Set(sample.places.flatMap(({ topic }, at) => (sample.owners[at] === null ? [] : topic)));
  const isUnassigned =
    assigned.size === 0 ||
    sample.places.some(
      ({ topic }, at) => sample.owners[at] === null && assigned.has(topic) && isBehind(last, last, at),
    );
  if ((sample.members > 0 && isUnassigned) || sample.polls.length < 2) return 'rebalancing';
  const states = members.flatMap(({ name, partitions }) => (name === null ? [] : partitions));
  if (states.some(({ stall }) => stall === 'stuck' || stall === 'open-transaction')) return null;
  if (states.some(({ stall, lag, consumeRate }) => stall === null && lag > 0 && consumeRate === 0))
    return 'few-commits';
  const silent = states.filter(({ stall }) => stall === 'no-commit');
  if (silent.length === 0) return null;
  // A silent member is probably stuck after a long time, or if the rest of the group is fine.
  if (
    silent.some(
      ({ at, wait, produceRate }) => wait.stillSeconds >= RARE_COMMIT_SECONDS && !mayBeDone(last, at, produceRate),
    )
  )
    return null;
  const isRestFine =
    members.some(({ commitsRegularly }) => commitsRegularly) ||
    states.some(({ at, lag }) => lag === 0 && last.committed[at]! > 0);
  return isRestFine && spanOf(sample) >= COMMIT_SECONDS ? null : 'no-commits';
}

function recordNotes({ places }: Sample, records: Records, states: readonly PartitionState[], given: Given): Note[] {
  const behind = states.filter(({ lag }) => lag > 0);
  const topicOf = ({ at }: PartitionState): string => places[at]!.topic;
  const unseen = behind.filter((each) => !records.sampled.has(each.at) && !records.denied.has(topicOf(each)));
  const isMuch = sum(unseen, ({ lag }) => lag) > NOTED_SHARE_MIN * sum(behind, ({ lag }) => lag);
  return [
    ...noteOn('no-read', records.denied).map((note) => ({ ...note, value: Number(given.keys === null) })),
    ...noteOn('not-sampled', isMuch && given.keys === null ? unseen.map(({ at }) => keyOf(places[at]!)) : []),
    ...noteOn('gaps', behind.filter(({ at }) => records.density('unread', at) < 1 - NOTED_SHARE_MIN).map(topicOf)),
  ];
}

function storageNotes(partitions: readonly Partition[], storage: Storage, given: Given): Note[] {
  const topicsWith = (matches: (partition: Partition) => boolean): string[] =>
    partitions.filter((each) => each.lag > 0 && matches(each)).map(({ topic }) => topic.name);
  return [
    ...noteOn(
      'no-configs',
      topicsWith(({ topic }) => !storage.cleanup.has(topic.name) && given.retentionSeconds === null),
    ),
    ...noteOn(
      'no-sizes',
      topicsWith(({ topic }) => topic.retention.bytes < Infinity && topic.recordBytes === null),
    ),
    ...noteOn(
      'no-timestamps',
      topicsWith(
        ({ topic, written }) =>
          (topic.retention.seconds < Infinity || Boolean(topic.compaction)) && written.length === 0,
      ),
    ),
  ];
}
