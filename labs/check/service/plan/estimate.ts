/** Estimates how long scenarios take if the service passes them. */

import { definitionOf, pluginOf } from '../faults/list.ts';
import type { Search } from '../faults/profile.ts';
import { durationOf } from '../faults/random/plan.ts';
import { HEARTBEAT_WAIT_MS, lastingMsOf, QUICK_FAULT_MS, RUN_MS, TIMER_MS } from '../timing.ts';
import type { Fault } from './fault.ts';

/** The measured times count as much as this much of the estimate, so that the first faults do not dominate. */
const PRIOR_MS = 30_000;

/** How much longer than their estimates the finished scenarios have taken. */
export function paceOf(finished: readonly { readonly fault: Fault; readonly ms: number }[], search: Search): number {
  const estimatedMs = finished.reduce((sum, { fault }) => sum + estimateMsOf(fault, search), PRIOR_MS);
  return finished.reduce((sum, { ms }) => sum + ms, PRIOR_MS) / estimatedMs;
}

export function estimateMsOf({ kind, point, plan }: Fault, { rig, profile }: Search): number {
  if (plan !== undefined) return durationOf(plan) + 2 * rig.startMs + 2 * profile.workMs;
  const outlasts = definitionOf(kind)?.outlasts;
  if (outlasts === 'timeout')
    return (profile.isQuick ? QUICK_FAULT_MS : lastingMsOf(rig.settings).hang) + 2 * profile.workMs;
  const { phase, beforeTimer } = pluginOf(kind);
  const awaitsCommit = point.startsWith('OffsetCommit') && !profile.commitsPromptly && beforeTimer === undefined;
  const usualMs = outlasts === 'timer' || awaitsCommit ? TIMER_MS : phase === 'waiting' ? HEARTBEAT_WAIT_MS : 0;
  const waitMs = outlasts === '--outage' ? rig.settings.outageMs : usualMs;
  return RUN_MS + 3 * profile.workMs + waitMs + (phase === 'no restart' ? 0 : rig.startMs);
}
