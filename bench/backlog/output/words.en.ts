/** The English text of `mqlab backlog`. It is plain text, which the report escapes. */
import type { NoteKind } from '../situation.ts';
import { historyEn } from './history-words.en.ts';
import { omissionEn } from './omission-words.en.ts';
import { about, count, NAMES_SHOWN_MAX, percent } from './quantities.ts';
import { remedyEn } from './remedy-words.en.ts';
import { counted, time, units } from './units.en.ts';

const notes: Readonly<Record<NoteKind, (names: string, value: number) => string>> = {
  ...historyEn.notes,
  ...omissionEn.notes,
  'rate-from-age': (_, rate) =>
    `Assumed that ${about(rate)} records/s keep arriving, as during --lag (--messages-per-second).`,
  'age-in-minutes': (text, n) => `Read --lag ${text} as ${n} minutes. For ${n} million records, use --records ${n}M.`,
  'not-consuming': () =>
    'It processes nothing. Look for a poison message, a hung call or a rebalance that does not end. For the drain after the fix, give the usual speed instead.',
  'even-keys': (_, lacksLags) =>
    `Assumed even keys (--input, --hot-key)${lacksLags ? ' and partitions (--partition-lags)' : ', and the range assignor'}.`,
  'no-producers': () => 'Assumed that no new records arrive (--messages-per-second).',
  'default-retention': () => "Assumed Kafka's default retention of 7 days (--retention).",
  'retention-unchecked': () =>
    'The lag is older than the default of 7 days, so the retention time was not checked (--retention).',
  'age-from-rate': (_, age) => `Assumed a constant produce rate, so the oldest record is ${time(age)} old (--lag).`,
  'age-at-retention': (_, age) =>
    `The lag equals ${time(age)} of traffic, which exceeds the retention. Assumed that the oldest record expires now (--lag).`,
  'age-unknown': () => 'Assumed that all records were just written (--lag).',
  'default-bytes': () => 'Assumed 1,024 bytes per record (--bytes).',
  peak: (_, consumers) => `Times use the average rate. Keeping up at peak takes ${counted(consumers, 'consumer')}.`,
  'peak-threads': (_, threads) =>
    `Times use the average rate. More consumers alone cannot keep up at peak. That takes at least ${counted(threads, 'thread')} with an even load.`,
  'no-downstream-limit': () => 'Assumed that your database or API accepts these calls/s (--downstream-limit).',
  'no-read': (topics, lacksKeys) =>
    `No READ permission on ${topics}. Assumed ${lacksKeys ? 'even keys (--input), and ' : ''}that each offset is a record, except a lag of 1.`,
  'not-sampled': (partitions) => `The key sample did not reach ${partitions}. Assumed even keys there.`,
  'no-configs': (topics) =>
    `Could not read the settings of ${topics}, which needs DESCRIBE_CONFIGS. Assumed a retention of 7 days (--retention, --retention-bytes).`,
  'no-sizes': (topics) => `The record size of ${topics} is unknown, so retention.bytes was not checked (--bytes).`,
  'no-timestamps': (topics) => `Found no timestamps in ${topics}. Assumed that its records were just written.`,
  gaps: (topics) => `The lag of ${topics} excludes transaction markers, aborted records and compacted gaps.`,
  rebalanced: (_, seconds) =>
    `The group rebalanced during the sample, which then started again and lasted ${time(seconds)}.`,
  'few-commits': (members) => `Saw too few commits of ${members} for an exact rate. Use a longer --sample.`,
  'lower-bound': (members) => `Keeping up, so only a lower bound of the speed is known: ${members}.`,
  'given-rate': (_, rate) => `Used --consumer-ms-per-record. The sample shows ${about(1000 / rate)} ms per record.`,
  waiting: (offsets) =>
    `Did not move: ${offsets}. Assumed that the consumer is busy with other records. If later runs show the same offset, suspect a poison message.`,
  'unmeasured-topic': (topics) =>
    `No busy member read ${topics}. Assumed the same time per record as in the other topics.`,
  concurrent: (_, seconds) =>
    `A member advanced in several partitions at once. If each has its own thread, more consumers do not help, and the drain time is: ${time(seconds)}.`,
  uncommitted: (partitions) => `No committed offset for ${partitions}. Assumed auto.offset.reset=earliest.`,
  ignored: (partitions) =>
    `Left out the lag of ${partitions}, with no traffic and no progress. Assumed auto.offset.reset=latest, or commits that are one too low. Otherwise the consumer is stuck there.`,
  unassigned: (partitions) => `Left out ${partitions}, which no member is assigned.`,
  'manual-assignment': (_, consumers) =>
    `The group commits without members, as with assign(). Assumed ${counted(consumers, 'consumer')}.`,
  sticky: (assignor) => `For more consumers, assumed the worst assignment that the ${assignor} assignor can choose.`,
  'above-limit': (_, rate) => `The group already processes ${about(rate)} records/s, which exceeds --downstream-limit.`,
};

export const en = {
  ...remedyEn,
  language: 'en' as 'en' | 'zh',
  history: historyEn,
  omitted: omissionEn,
  units,
  time,
  notes,
  space: ' ',
  list: (names: readonly string[]) =>
    names.slice(0, NAMES_SHOWN_MAX).join(', ') +
    (names.length > NAMES_SHOWN_MAX ? ` and ${count(names.length - NAMES_SHOWN_MAX)} more` : ''),
  group: (name: string | null): string => (name === null ? 'The group' : `Group ${name}`),

  caughtUp: (group: string) => `${group} has no backlog, and keeps up.`,
  draining: (group: string, seconds: number) => `${group} catches up in ${time(seconds)}.`,
  never: (group: string) => `${group} never catches up at these rates.`,
  range: (least: number, most: number) => `The sample allows anything from ${time(least)} to ${time(most)}.`,
  narrower: 'A longer --sample narrows that.',
  seeNotes: 'See Notes.',
  without: (partitions: number) => `That leaves out ${counted(partitions, 'partition')} (see Notes).`,
  stuck: (group: string) => `${group} is stuck, not slow. Scaling does not help.`,
  probablyStuck: (group: string) => `${group} is probably stuck, unless a member commits too rarely for this sample.`,
  crashing: (group: string) =>
    `${group} is probably stuck: members left it during the sample, and their partitions did not move.`,
  unassigned: 'unassigned',
  noMembers: (group: string) => `${group} has no members, so it never catches up.`,
  doubts: {
    'no-commits': (group: string, seconds: number) =>
      `${group} is stuck, or a sample of ${time(seconds)} is too short to see its commits.`,
    'few-commits': (group: string, seconds: number) =>
      `${group} committed too rarely in ${time(seconds)} to measure its speed.`,
    'one-reading': (group: string, _: number) => `${group} has only one reading, which shows the lag but no rate.`,
    'lag-vanished': (group: string, _: number) => `${group} shows no lag in the last reading.`,
    'no-progress': (group: string, _: number) =>
      `${group} shows too little progress to measure its speed. It may be stuck or restarting.`,
    rebalancing: (group: string, _: number) =>
      `${group} is rebalancing, or has unassigned partitions. If that continues, look for a crashing consumer, or polls that exceed max.poll.interval.ms.`,
  },
  unlessStuck: (offsets: string) =>
    `That assumes that the partitions which did not move are only waiting for their turn: ${offsets}.`,
  neverFrom: (rate: number) => `If ${about(rate)} or more arrive per second, it never catches up.`,
  ifStopped: (seconds: number) => `If the producers have stopped, it takes ${time(seconds)}.`,
  ifEven: 'That assumes even traffic. If one partition gets most of it, it never does (--hot-key).',
  losesFirst: 'Retention can delete unread records first.',

  labels: {
    lag: 'Lag',
    observed: 'Observed',
    traffic: 'Traffic',
    skew: 'Skew',
    slowest: 'Slowest',
    stuck: 'Not moving',
    retention: 'Retention',
    hotKey: 'Hot key',
    first: 'First',
    recommended: 'Recommended',
    chosen: 'Chosen',
    missed: 'Too slow',
    afterward: 'Afterward',
    rehearsal: 'Rehearsal',
    notes: 'Notes',
    next: 'Next',
  },
  lag: (records: number, partitions: number, consumers: number) =>
    `${counted(records, 'record')} in ${counted(partitions, 'partition')}, with ${counted(consumers, 'consumer')}.`,
  rates: (produced: number, consumed: number | null) =>
    `Produced: ${about(produced)}/s.${consumed === null ? '' : ` Consumed: ${about(consumed)}/s.`}`,
  idle: (consumers: number) => `Idle for lack of a partition: ${counted(consumers, 'consumer')}.`,
  uneven: 'The partitions do not divide evenly, and members with fewer cannot help it.',
  needed: (consumers: number) => `Keeping up alone takes ${counted(consumers, 'consumer')}.`,
  noneKeepUp: (threads: number) =>
    `More consumers alone cannot keep up. That takes at least ${counted(threads, 'thread')} with an even load.`,
  slowest: (member: string, partitions: string, lag: number, consumed: number, produced: number) =>
    `${member} (${partitions}) has ${counted(lag, 'record')} left. It processes ${about(consumed)}/s, while ${about(produced)}/s arrive.`,
  partition: (index: number) => `partition ${index}`,
  others: (seconds: number) => `Drain time of the partitions that move: ${time(seconds)}.`,
  stall: (partition: string, offset: number, member: string, seconds: number) =>
    `${partition} at offset ${offset} (${member}, ${time(seconds)})`,
  causes: {
    stuck: "Look in the consumer's log for a poison message or a hung call, at that offset or soon after it.",
    'no-commit':
      'Look for a poison message at that offset or soon after it. A slow consumer with large polls looks the same.',
    'member-left':
      'Look for a poison message that crashes the consumer, or a poll that exceeds max.poll.interval.ms. If you stopped those members yourself, run this again.',
    'open-transaction':
      'An open transaction holds back read_committed consumers there. Find it with kafka-transactions.sh.',
  },
  orWaiting: 'A consumer of a retry topic may also be waiting until that record is due.',
  sampleLonger: 'Use a longer sample, such as --sample 6m, or give --consumer-ms-per-record.',
  needsSpeed:
    'Start the consumers, or give --consumer-ms-per-record to size the remedies. A client that uses assign(), such as Flink, has no members: sample for several of its commits.',
  deleted: (offsets: number) => `The log start is already ${counted(offsets, 'offset')} past the committed offsets.`,
  hotKey: (key: string, share: number, partition: string, seconds: number) =>
    `${key === '' ? 'One key' : `"${key}"`} is ${percent(share)} of ${partition}. In order, it ${seconds === Infinity ? 'never catches up' : `takes at least ${time(seconds)}`}.`,

  sampling: 'Sampling',
  rehearsing: 'Rehearsing',
  elapsed: (seconds: number, of: number) => `${count(seconds)} of ${count(of)} s`,
  extended: ', extended to see more commits',
  left: (records: number) => `${counted(records, 'record')} left`,
  report: {
    title: 'Backlog plan',
    sampled: (instant: string, seconds: number) =>
      `Times count from ${instant}, the end of a sample of ${time(seconds)}.`,
    remedies: 'Remedies',
    legend:
      'Times exclude the deployment. Expired is the most unread records that the current retention deletes. Calls/s is the peak load downstream, at one call per record. Limit is why a larger size gains little.',
    steps: 'Steps',
    placeholders: 'Replace the uppercase names in the commands with your own.',
    alternative: (remedy: string) => `Alternative: ${remedy}`,
    chart: 'Lag over time',
    rehearsalChart: 'Lag in the rehearsal',
    timeAxis: 'time',
    lagAxis: 'lag',
    records: 'records',
    modelSource: 'calculated by the drain model, without deletions',
    rehearsalSource: "measured on mqlab's broker",
    deadline: 'deadline',
    firstLoss: 'first loss',
    predicted: 'predicted',
    measured: 'measured',
    kills: { consumer: 'consumer killed', dispatcher: 'dispatcher killed' },
    wrote: (path: string) => `Wrote ${path}`,
  },
};

export type Words = typeof en;
