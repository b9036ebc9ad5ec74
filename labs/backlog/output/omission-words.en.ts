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
    (records > 0 ? ` It grew by up to ${counted(records, 'record')} per partition during the readings.` : ''),
  'not-current': (series) => `The last reading has no lag for ${series}.`,
  appeared: (series) => `Only one reading has the lag of ${series}, which is left out.`,
  'missing-partition': (partitions) => `Missing from the readings: ${partitions}.`,
  'missing-rows': (evidence) => `The readings lack rows, as this shows: ${evidence}.`,
  'total-only': (series) => `Left out ${series}, whose lag grows or exceeds the total that is read.`,
  'no-consumer': (series) => `Left out the lag of ${series}, which no consumer reads.`,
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
  retention: 'Not checked for what is left out.',
  next: 'Check what is left out, and run this again.',
  orTopic: 'For one topic or queue alone, add --topic.',
};
