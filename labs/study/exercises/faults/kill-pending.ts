import { isToBroker } from '../../../check/service/broker-terms.ts';
import { holdThenKill } from '../../../check/service/faults/hold-then-kill.ts';
import { killBefore } from '../../../check/service/faults/kill-before.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';

export const killPending: FaultPlugin = {
  description: 'SIGKILL while a call or a write to the broker is pending.',
  phase: 'restart',
  kills: 'later',
  points: ({ work }) => work,
  // A call need not wait for an automatic commit, because `failing-call` holds it for longer.
  inject: (moment) => (isToBroker(moment.call) ? holdThenKill : killBefore).inject!(moment),
};
