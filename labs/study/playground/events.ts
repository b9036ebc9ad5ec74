/**
 * Converts the applications' operations in a history to events. `replica-tracker.ts` emits the events of the brokers.
 */

import type { Operation } from '../../kit/history/history.ts';
import type { PlayEvent } from './snapshot.ts';

/** Returns null if the operation is not shown. */
export function eventOf({ time, process, phase, error, data }: Operation): PlayEvent | null {
  const by = { at: time, who: process } as const;
  switch (data.type) {
    case 'send': {
      const values = [data.value];
      if (phase === 'invoke') return { ...by, kind: 'sent', values };
      if (phase === 'ok') return { ...by, kind: 'acknowledged', values };
      return { ...by, kind: phase === 'fail' ? 'refused' : 'unanswered', values, text: error ?? '' };
    }
    case 'poll':
      return { ...by, kind: 'received', values: data.records.map(({ value }) => value) };
    case 'effect':
      return { ...by, kind: 'paid', values: [data.value] };
    case 'store':
      return { ...by, kind: data.answer === 'refused' ? 'paid-before' : 'unpayable', values: [data.value!] };
    case 'dead-letter':
      return { ...by, kind: 'set-aside', values: [data.value] };
    case 'commit': {
      if (phase === 'invoke') return null;
      const commit = { ...by, partition: data.partition, text: String(data.offset) };
      return { ...commit, kind: phase === 'ok' ? 'committed' : 'not-committed' };
    }
    case 'assign':
      return { ...by, kind: 'assigned', nodes: data.partitions.map(({ partition }) => partition) };
    default:
      return null;
  }
}
