import { KAFKA } from '../broker-terms.ts';
import type { FaultDefinition } from './plugin.ts';
import { note, noteFailure, requestName } from './steps.ts';

export const leaderChange: FaultDefinition = {
  description: 'A partition gets a new leader. A write with acks=0 or acks=1 is lost with the old one.',
  broker: KAFKA,
  phase: 'no restart',
  cost: 1,
  picks: { rank: 20, count: 1 },
  points: ({ produces, isConsumer }) => [...produces, ...(isConsumer ? [{ point: 'Fetch#1' }] : [])],

  inject(moment) {
    const { acks = -1, channel } = moment.call;
    const fact = { type: 'leader-change', request: requestName(moment), acks } as const;
    (channel === 'Produce' ? noteFailure : note)(moment, 'leader change', fact);
    return 'leader-change';
  },
};
