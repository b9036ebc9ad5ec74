/** Says where a check was when its time limit ended it, and what it waits for. */

import { faultTitle } from '../plan/fault.ts';
import { idsOf } from '../run/observe.ts';
import type { Activity } from '../symptom.ts';
import { firstOf } from '../text/words.ts';
import type { Job } from './job.ts';

/** Such as `in the run without faults, while mqlab was waiting for billing to process order-1`. */
export function whereabouts(job: Job): string {
  return `${phaseOf(job.activity)}, while mqlab was waiting for ${awaitedBy(job)}`;
}

function phaseOf(activity: Activity): string {
  if ('fault' in activity)
    return `${activity.type === 'repeating' ? 'in a repeat of' : 'during'} ${faultTitle(activity.fault)}`;
  return activity.type === 'baseline' ? 'in the run without faults' : 'after a fault';
}

export function awaitedBy({ rig, feed, profile }: Job): string {
  const { conversation, settings } = rig;
  const { service } = settings;
  if (rig.isFaultActive) return 'the fault to end';
  if (!rig.isUp) return `${service} to start ${feed.source.isLog ? 'consuming' : 'listening'}`;
  if (!feed.isIdle) return feed.source.isLog ? `${conversation.broker} to store messages` : 'the --send command';
  const all = [...profile.ledger.entries.values()];
  const open = all.filter(({ stage }) => stage === 'uncommitted');
  if (open.length === 0)
    return all.length > 0 ? `the last effects of ${firstOf(idsOf(all))}` : `${service} to become idle`;
  const isProcessed = open.every(({ effects }) => effects.length === 0) && profile.points.length > 0;
  const commit = rig.supports('acknowledgements') ? 'acknowledge' : 'commit';
  return `${service} to ${isProcessed ? commit : 'process'} ${firstOf(idsOf(open))}`;
}
