import { failing, isWorkOrCommit, RESPONSE_LOST } from './conditions/calls.ts';
import { NO_WORK } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import type { ObservedPoint } from './profile.ts';
import { followRecovery, RECOVERY_VARIANT } from './recovery.ts';
import { failWith } from './steps.ts';

/** Whether a request changes anything by itself. If not, losing its response is the same as losing the request. */
export function takesEffect({ role, isInTransaction }: Pick<ObservedPoint, 'role' | 'isInTransaction'>): boolean {
  return role !== 'read' && !isInTransaction;
}

export const lostResponse: FaultDefinition = {
  description: 'A request is processed, and its response is lost.',
  title: 'a lost response',
  titleZh: '响应丢失',
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: 4,
  picks: { rank: 60, count: 4 },
  whyNoPoint: NO_WORK,
  dose: 'a lost response',
  fitsWrite: takesEffect,
  // Where they apply, `lost-confirm` and `lost-ack` lose the responses of the broker.
  points: ({ work, calls, commits, search: { rig } }) => [
    ...(rig.supports('confirms') ? calls : work).filter(takesEffect),
    ...(rig.supports('acknowledgements') ? [] : commits),
  ],

  inject(moment) {
    followRecovery(moment, moment.call.instance);
    return failWith(moment, RESPONSE_LOST);
  },

  step: {
    code: 3,
    family: 'error',
    applies: ({ work, hasGroup }) => work.length > 0 || hasGroup,
    start: ({ some }) => failing(some(isWorkOrCommit), () => RESPONSE_LOST),
  },
};
