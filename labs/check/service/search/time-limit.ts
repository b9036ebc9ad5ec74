/** Says where a check was when its time limit ended it, and what it waits for. */

import { faultTitle } from '../plan/fault.ts';
import { isHandled } from '../run/traffic.ts';
import type { Activity } from '../symptom.ts';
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

export function awaitedBy({ rig, feed }: Job): string {
  const { conversation, settings } = rig;
  const { service } = settings;
  if (rig.isFaultActive) return 'the fault to end';
  if (!rig.isUp) return `${service} to start ${feed.source.isLog ? 'consuming' : 'listening'}`;
  if (!feed.isIdle) return feed.source.isLog ? `${conversation.broker} to store messages` : 'the --send command';
  const batch = [...conversation.batch];
  const listed = (messages: typeof batch): string =>
    `${messages[0]!.id}${messages.length > 1 ? ` and ${messages.length - 1} more` : ''}`;
  const untouched = batch.filter((each) => !isHandled(each, rig));
  if (untouched.length > 0) return `${service} to process ${listed(untouched)}`;
  const open = batch.filter(
    (each) => conversation.consumption.duePlaces(each).length > 0 && !conversation.isCommitted(each),
  );
  if (open.length > 0)
    return `${service} to ${rig.supports('acknowledgements') ? 'acknowledge' : 'commit'} ${listed(open)}`;
  return batch.length === 0 ? `${service} to become idle` : `the last effects of ${listed(batch)}`;
}
