/**
 * A fallback is a write that the service makes for a message only after a failure: to a dead-letter topic, a retry
 * topic or a table of failures. The run without faults never shows it, so it has no point of its own.
 */
import { isChangelog, isPublish, isToBroker } from '../broker-terms.ts';
import type { Call } from '../rig/conversation.ts';
import type { Selector } from './conditions/calls.ts';
import type { Moment } from './plugin.ts';

/** The variant of a fault that hits the fallback of the call at its point. */
export const FALLBACK = 'fallback';

export function fallbacksOf({ profile, message }: Moment): Selector {
  const isNew = ({ channel, protocol, label, role, shape }: Call): boolean => {
    const usual = profile.points.filter((each) => each.channel === channel);
    if (!isToBroker({ protocol })) return role === 'write' && !usual.some((each) => each.shape === shape);
    const topics = usual.flatMap((each) => each.label.split(', '));
    return isPublish(channel) && label.split(', ').some((topic) => !topics.includes(topic) && !isChangelog(topic));
  };
  return (call) => message !== null && call.points.get(message)?.includes('+') === false && isNew(call);
}

/** Proposes the faults that would show whether the service checks this write before it lets go of the message. */
export function proposeFaultsAt({ protocol, acks }: Call, { rig, fault, propose }: Moment): void {
  propose({ ...fault, variant: FALLBACK });
  // Most clients retry a transient error for minutes, so only a permanent one reaches the service's code.
  if (isToBroker({ protocol }) && acks !== 0 && rig.settings.faults.selected.includes('denied'))
    propose({ ...fault, kind: 'denied', variant: FALLBACK });
}
