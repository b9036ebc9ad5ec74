import { KAFKA } from '../broker-terms.ts';
import { HEARTBEAT_WAIT_MS } from '../timing.ts';
import type { FaultDefinition } from './plugin.ts';
import { hold, requestName } from './steps.ts';

export const evict: FaultDefinition = {
  description: 'The member is removed from the group while its commit is in flight.',
  broker: KAFKA,
  phase: 'no restart',
  cost: 2,
  picks: { rank: 80, count: 1 },
  points: ({ hasGroup, commits }) => (hasGroup ? commits : []),

  inject: (moment) => async (release) => {
    const { instance } = moment.call;
    moment.rig.conversation.noteFault(instance.name, 'evicted', { type: 'evicted', request: requestName(moment) });
    const sinceMs = moment.rig.now();
    await instance.evict();
    release();
    // A client that ignores the commit's error keeps working until its next heartbeat, and would pass the probe.
    await hold(moment, () => instance.rebalanceAtMs > sinceMs, HEARTBEAT_WAIT_MS);
  },

  step: {
    code: 14,
    family: 'instance',
    quick: [0.35, 0.1],
    applies: ({ hasGroup }) => hasGroup,
    start: ({ onInstance }) =>
      onInstance((instance, stage) => {
        stage.note(instance, 'evicted', { type: 'evicted' });
        void instance.evict();
      }),
  },
};
