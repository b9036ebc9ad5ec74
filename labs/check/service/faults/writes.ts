/** The writes of a service, and the faults that a pass needs at them. */
import { WRITES } from '../protocols/protocol.ts';
import type { Call } from '../rig/conversation.ts';
import type { ObservedPoint } from './profile.ts';

/** Ends the point of the next request to a dependency that may write, whatever its place. */
export const ANY_WRITE = '#write';

/** A request that mqlab cannot read may write too. */
export function mayWrite({ role = 'unknown', roles = [role] }: Pick<Call, 'role' | 'roles'>): boolean {
  return roles.some((each) => each === 'unknown' || WRITES.includes(each));
}

export function writesOrCommits(call: Pick<Call, 'role' | 'roles'>): boolean {
  return mayWrite(call) || call.role === 'commit';
}

/** Whether the point counts requests from the delivery. */
export function isPositional(point: string): boolean {
  return point.includes('#0+');
}

/**
 * Of the points of one destination, the one that stands for its writes: the last, because its failure also leaves
 * earlier work behind. Among unreadable requests it is the largest, which is more likely a write than a login.
 */
export function mainWriteOf(points: readonly ObservedPoint[]): ObservedPoint {
  const named = points.filter(({ point }) => !point.includes('+'));
  const writes = points.filter(mayWrite);
  const largest = writes.filter(({ point }) => isPositional(point)).sort((a, b) => b.bytes! - a.bytes!)[0];
  return named.findLast(({ role }) => role !== 'read') ?? largest ?? writes.at(-1) ?? named[0] ?? points[0]!;
}
