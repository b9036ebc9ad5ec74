/** Estimates how long scenarios take if the service passes them. */

import { HEARTBEAT_WAIT_MS } from '../faults/instances.ts';
import { pluginOf } from '../faults/list.ts';
import { COMMIT_WAIT_MS, type Search } from '../faults/profile.ts';
import { RUN_MS } from '../timing.ts';
import type { Fault } from './fault.ts';

export function secondsLeftOf(faults: readonly Fault[], { rig, profile }: Search): number {
  const msOf = ({ kind, point }: Fault): number => {
    const { phase, beforeTimer } = pluginOf(kind);
    const awaitsCommit = point.startsWith('OffsetCommit') && !profile.commitsPromptly && beforeTimer === undefined;
    const isOnTimer = kind === 'hold-then-kill' || awaitsCommit;
    const waitMs = kind.endsWith('outage')
      ? rig.settings.outageMs
      : isOnTimer
        ? COMMIT_WAIT_MS
        : phase === 'waiting' || kind === 'backlog'
          ? HEARTBEAT_WAIT_MS
          : 0;
    return RUN_MS + 3 * profile.workMs + waitMs + (phase === 'no restart' ? 0 : rig.startMs);
  };
  return Math.round(faults.reduce((sum, fault) => sum + msOf(fault), 0) / 1000);
}
