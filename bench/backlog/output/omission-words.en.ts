/** The English text about what a forecast leaves out. */
import type { OmissionKind } from '../omissions.ts';
import { counted, time } from './units.en.ts';

const notes: Readonly<Record<OmissionKind, (names: string, value: number) => string>> = {
  'source-warning': (texts) => `The source has a warning or an error, so its readings may be incomplete: ${texts}.`,
  unreadable: (lines) => `Left out what could not be read: ${lines}.`,
  stale: (time) => `There is no reading of this group since ${time}. Check the tool or the exporter.`,
  'during-rebalance': () => 'The last reading was taken during a rebalance, so it lacks the assignment.',
  'no-commit': (partitions, records) =>
    `There is no committed offset for ${partitions}, so the lag there is unknown.` +
    (records > 0 ? ` During the readings, up to ${counted(records, 'new record')} arrived per partition.` : ''),
  'not-current': (series) => `The last reading has no value for ${series}, so the current lag there is unknown.`,
  appeared: (series) => `Only one reading has the lag of ${series}, which is left out.`,
  'missing-partition': (partitions) => `Missing from the readings: ${partitions}.`,
  'missing-rows': (evidence) => `The readings lack rows, as this shows: ${evidence}.`,
  'cut-off': (row) => `The last reading is cut off in the row of ${row}, so later rows may be missing.`,
  'total-only': (series) => `Left out ${series}, whose lag grows or exceeds the total that is read.`,
  'no-consumer': (series) => `Left out the lag of ${series}, which no consumer reads.`,
  unacknowledged: (queues) =>
    `The number of unacknowledged messages in ${queues} does not change, so the consumers there may be hung.`,
  'log-reset': (series) =>
    `The log end offset of ${series} went back, as after a truncation or a new topic. Unread records may be lost.`,
  'beyond-log-end': (series) =>
    `The committed offset of ${series} is beyond the log end offset, so new records may be skipped.`,
  'below-log-start': (series) =>
    `The log start offset of ${series} passed the committed offset, so unread records were deleted.`,
  'drops-messages': (queues) => `A TTL or a length limit applies to ${queues}, so a falling lag may be lost messages.`,
};

export const omissionEn = {
  notes,
  withheld: (group: string) => `${group} may be further behind than this input shows.`,
  rest: (seconds: number) => `Drain time of what was read: ${time(seconds)}.`,
  size: (records: number) => `The latest known lag of what is left out is ${counted(records, 'record')}.`,
  total: (records: number) => `With what is left out: ${counted(records, 'record')}.`,
  retention: 'Not checked for what is left out.',
  next: 'Check what is left out, and run this again.',
  orTopic: 'For one topic alone, add --topic.',
};
