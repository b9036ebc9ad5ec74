/** The English text about a group's history. */
import type { Arrivals } from '../history/arrivals.ts';
import type { HistoryNoteKind } from '../history/findings.ts';
import type { SlowMember } from '../slow-members.ts';
import { about, count, percent, perSecond } from './quantities.ts';
import { counted, time } from './units.en.ts';

const notes: Readonly<Record<HistoryNoteKind, (names: string, value: number) => string>> = {
  'offsets-jumped': (_, records) =>
    `The committed offsets jumped by ${count(records)} at once, which does not count as speed. If that was an offset reset, those records were skipped.`,
  'offsets-rewound': (_, records) =>
    `The committed offsets went back by at least ${count(records)}, so those records are processed again.`,
  'members-changed': () =>
    'The members changed before the last reading, so their measured speed is uncertain. Add a later reading.',
  'slowed-down': (_, ratio) =>
    `The consumers were ${about(ratio)} times as fast earlier. Find the cause before you scale: more threads make a slow database worse.`,
  'lag-dropped': (_, records) =>
    `But the lag dropped by ${count(records)} at once. Check for an offset reset or a failed exporter before you rely on this.`,
  'lag-frozen': (_, seconds) => `The lag has not changed at all for ${time(seconds)}. A stale exporter looks the same.`,
  'lag-turned': (_, seconds) =>
    `The lag was falling until recently. If this is only a pause, such as a rebalance, it takes ${time(seconds)}.`,
  'lag-unchanged': (names) => `The lag of ${names} did not change at all, so nothing shows that it is consumed.`,
  'small-growth': (names) => `The lag of ${names} grew, but is too small to count in this forecast.`,
  parked: (queues, records) =>
    `Not counted: ${counted(records, 'message')} parked in ${queues}, with no consumer and no growth.`,
  'all-arrivals-wait': (names) => `The lag of ${names} grows about as fast as records arrive.`,
  'hot-partition': (names) =>
    `Far more traffic than in the other partitions: ${names}. If one key causes that, remedies by key fail (--hot-key).`,
  'event-times': (topics) =>
    `The timestamps in ${topics} are not arrival times, so bursts and cycles were not checked.`,
  'no-history': (topics) => `Did not read the history of ${topics}, so bursts and cycles were not checked.`,
  'no-lag': (partitions) => `Left out ${partitions}, for lack of a committed offset or of current readings.`,
  'even-partitions': () => 'Assumed that the lag is spread evenly over the partitions.',
  'no-assignment': (_, members) =>
    `The readings name no members. Assumed ${members > 0 ? 'the range assignor' : 'one consumer per partition (--consumers)'}.`,
  'given-traffic': (_, rate) => `Used the given produce rate. The readings show ${about(rate)}/s.`,
  'measured-rate': (_, rate) =>
    `Used the speed in the readings where they show it: ${about(1000 / rate)} ms per record.`,
  rocketmq: () =>
    "The names are Kafka's. In RocketMQ, a partition is a queue, and n in-memory queues mean n times the consumer's threads. The retention is fileReservedTime, assumed to be 48 h without --retention.",
  'retention-seen': (topics, seconds) =>
    `The log start offset of ${topics} shows deletions, so assumed a retention of ${time(seconds)} (--retention). The cause can also be retention.bytes.`,
  'log-start-moves': (topics) =>
    `The log start offset of ${topics} moves, and is assumed to continue at that rate. Check retention.ms and retention.bytes.`,
  'last-incomplete': (series) => `The last reading has no value for ${series}, so the forecast uses the one before it.`,
  interpolated: (series) => `Some readings have no value for ${series}. Estimated those from the other readings.`,
  'age-before-readings': () => 'For the age of older records, assumed the same produce rate before the first reading.',
  'delay-topic': (topics) => `That leaves out ${topics}, whose lag has a constant age, as on a delay topic.`,
};

export const historyEn = {
  notes,
  delayed: (group: string, seconds: number) =>
    `${group} stays ${time(seconds)} behind. That is a constant delay, and no emergency if its consumers wait on purpose.`,
  notOnPurpose:
    'If the consumers do not wait on purpose, they have no spare capacity. --remedy queues then compares the remedies.',
  slow: (members: string) => `Much slower than the other members: ${members}.`,
  level: (names: string | null) =>
    `The lag${names === null ? '' : ` of ${names}`} is about level. On a delay topic, or if it equals a few seconds of traffic, it needs no remedy.`,
  risen: (from: number, to: number, seconds: number) =>
    `The lag rose from ${count(from)} to ${count(to)} in ${time(seconds)}, so the consumers have no spare capacity.`,
  short: (seconds: number) => `The history of ${time(seconds)} is too short to show a daily cycle.`,
  lagAlone: 'The lag alone hides the spare capacity of quiet hours, so the drain can be much faster.',
  keepsPace: (group: string) => `${group} keeps pace, but never catches up at these rates.`,
  range: (least: number, most: number) => `The history allows anything from ${time(least)} to ${time(most)}.`,
  assumes: ({ pattern, cycle, seconds }: Arrivals): string => {
    if (cycle !== undefined)
      return `The forecast assumes that the traffic keeps repeating every ${time(cycle.seconds)}.`;
    return pattern === 'irregular'
      ? `The traffic varies, so the forecast uses the average rate of the last ${time(seconds)}.`
      : 'The forecast assumes that the latest traffic continues, although it differs from the average rate.';
  },

  lag: (records: number, partitions: number | null) =>
    `${counted(records, 'record')}${partitions === null ? '' : ` in ${counted(partitions, 'partition')}`}.`,
  change: (rate: number): string =>
    perSecond(rate) === '0' ? 'It does not change.' : `It ${rate > 0 ? 'grows' : 'falls'} by ${perSecond(rate)}/s now.`,
  onlyTotal: (rate: number, names: string) =>
    `The total falls by ${perSecond(rate)}/s now, but the lag of ${names} does not.`,
  sampled: (seconds: number, ofLog: number) =>
    `The group for ${time(seconds)}${ofLog > seconds ? `, and ${time(ofLog)} of timestamps in the log` : ''}.`,
  read: (readings: number, seconds: number) => `${counted(readings, 'reading')} over ${time(seconds)}.`,
  since: (seconds: number) => `The current speed comes from the last ${time(seconds)}.`,
  backtest: (error: number) => `A backtest on the last part was off by ${perSecond(error)} records/s.`,
  traffic: (topic: string, { pattern, rate, latestRate, usualRate }: Arrivals): string =>
    `${topic} gets ${perSecond(latestRate)}/s now` +
    (pattern === 'steady' ? '.' : `, and ${perSecond(rate)}/s on average.`) +
    (usualRate === undefined ? '' : ` Its earlier average was ${perSecond(usualRate)}/s.`),
  skew: (partition: string, lag: number, share: number, ratio: number | null) =>
    `${partition} has the most lag: ${counted(lag, 'record')}, or ${percent(share)}. That is ${ratio === null ? 'close to' : `${about(ratio)} times`} an even share.`,
  memberShare: (member: string, share: number) => `The member ${member} has ${percent(share)}.`,
  decidedBy: (partition: string) => `The slowest series is ${partition}.`,
  hidesSkew:
    'That assumes even partitions. If a few have most of the lag, it takes longer, so export the lag per partition.',
  endsAt: (instant: string) => `The drain ends at about ${instant}.`,
  noRetention: 'Not checked, because these readings do not show when records expire.',

  compared: ({ member, rate, peerRate, peersKeepUp }: SlowMember) =>
    `Repair or replace ${member}. It processes ${about(rate)}/s, and the others ${peersKeepUp ? 'at least ' : ''}${about(peerRate)}/s each.`,
  repair: 'Check its host, GC pauses and connections. If a replacement is as slow, the cause is in its records.',
  repaired: (seconds: number | null): string =>
    seconds === null ? 'Then run this again for the drain time.' : `Drain time at the others' speed: ${time(seconds)}.`,
  scaleAnyway: 'To scale instead, add --remedy queues.',
  unrepaired: 'The table assumes no repair.',

  secondReading:
    'A second reading, five minutes later, adds both rates, stuck partitions, the drain time and the remedies: --from FIRST --from SECOND --interval 5m.',
  secondListing: 'A second reading, five minutes later, adds the drain time: --from FIRST --from SECOND --interval 5m.',
  noRemedies: 'For RabbitMQ, mqlab sizes no remedies.',
  queues: {
    subject: (name: string | null): string => (name === null ? 'This set of queues' : `Queue ${name}`),
    decidedBy: (queue: string) => `The slowest queue is ${queue}.`,
    probablyStuck: (subject: string) => `${subject} is probably stuck.`,
    noMembers: (subject: string) => `${subject} has no consumers, so it never catches up.`,
    orTopic: 'For one queue alone, add --topic.',
  },
  laterReading: 'Add a reading at least five minutes later. A working consumer commits within that time.',
  needs: (flags: readonly string[]) => `To check the retention and size the remedies, add ${flags.join(' and ')}.`,
  noSteps: 'mqlab has steps and commands only for Kafka.',
  consumer: 'The consumer',
  querying: 'Querying Prometheus',
  chart: 'Lag until the last reading',
  chartSource: 'from your readings',
};
