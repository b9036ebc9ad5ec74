/** Finds the fault points in the calls of a run without faults. A request that gets no point is reported. */
import type { ObservedPoint } from '../faults/profile.ts';
import { type Call, COMMIT_APIS } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { middlesOf } from './injection.ts';

const OPAQUE_POINTS_MAX = 8;
/** A loop over the lines of an order repeats one statement. Its first rounds stand for the others. */
const SAME_SHAPE_MAX = 3;

interface FoundPoints {
  readonly points: ObservedPoint[];
  /** By dependency, the labels of the requests that have no point. */
  readonly omitted: Map<string, Set<string>>;
}

interface Seen {
  readonly call: Call;
  readonly message: Message;
  readonly point: string;
}

export function pointsIn(
  calls: readonly Call[],
  batch: readonly Message[],
  readable: ReadonlySet<string>,
): FoundPoints {
  const middles = middlesOf(batch);
  const isOpaque = (point: string): boolean => point.includes('#0+');
  const seen = calls.flatMap((call) =>
    [...call.points]
      .filter(([message, point]) => batch.includes(message) && !(isOpaque(point) && readable.has(call.channel)))
      .map(([message, point]): Seen => ({ call, message, point })),
  );
  // The first message of a process also prepares statements and loads scripts, so it stands for no other.
  const inMiddle = seen.filter(({ message }) => middles.includes(message));
  const atEnd = seen.filter(({ message }) => middles.includes(batch[batch.indexOf(message) - 1]!));
  const found: FoundPoints = { points: [], omitted: new Map() };
  const names = new Set<string>();
  const shapes = new Map<string, number>();
  for (const each of [...inMiddle, ...atEnd]) {
    const { call, point } = each;
    const { channel, label, protocol, role, roles, isInTransaction, instance } = call;
    const isAtEnd = !inMiddle.includes(each);
    const shape = `${instance.service} ${channel} ${call.shape || point}`;
    const count = shapes.get(shape) ?? 0;
    const isKnown = names.has(`${instance.service} ${point}`);
    // BEGIN changes nothing, so a fault there is the same as one before the next request.
    if (role === 'begin' || (COMMIT_APIS.includes(channel) && !point.endsWith('#1'))) continue;
    if ((isKnown || isAtEnd) && count > 0) continue;
    const perMessage = Math.ceil(calls.filter((other) => other.channel === channel).length / batch.length);
    const isBeyond = isOpaque(point) && Number(point.split('+')[1]) > Math.min(perMessage + 1, OPAQUE_POINTS_MAX);
    if (isBeyond && perMessage <= OPAQUE_POINTS_MAX) continue;
    if (isKnown || isBeyond || (count >= SAME_SHAPE_MAX && point.includes('+'))) {
      found.omitted.set(channel, (found.omitted.get(channel) ?? new Set()).add(call.shape || 'an unreadable request'));
      continue;
    }
    names.add(`${instance.service} ${point}`);
    shapes.set(shape, count + 1);
    const request = {
      ...(role && { role, shape: call.shape }),
      ...(roles && { roles }),
      ...(isInTransaction && { isInTransaction }),
    };
    found.points.push({ point, channel, label, protocol, service: instance.service, isAtEnd, ...request });
  }
  return found;
}
