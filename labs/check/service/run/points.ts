/**
 * Finds the fault points in the calls of a run without faults. A request that gets no point is reported.
 *
 * Invariant: a point is a request that the next batch is expected to make too. A retry or a redelivery gives none.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { COMMIT_APIS } from '../broker-terms.ts';
import { isWork, type ObservedPoint, type Written } from '../faults/profile.ts';
import { isPositional, mayWrite } from '../faults/writes.ts';
import { eventsOf, type History } from '../judge/history.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { middlesOf } from './injection.ts';
import { choosePositions, needsPositions } from './positions.ts';
import { alignWrites, type Seen } from './write-order.ts';

/** A loop over the lines of an order repeats one statement. Its first rounds stand for the others. */
const SAME_SHAPE_MAX = 3;

interface FoundPoints {
  readonly points: ObservedPoint[];
  /** By dependency, the labels of the requests that have no point. */
  readonly omitted: Map<string, Set<string>>;
}

/** @param redelivered The ids of the messages that the broker delivered again from the same place. */
export function pointsIn(
  calls: readonly Call[],
  batch: readonly Message[],
  redelivered: ReadonlySet<string> = new Set(),
): FoundPoints & { readonly written: Written[]; readonly positional: string[] } {
  const named = recurringIn(calls, batch, redelivered);
  const byId = choose(named, batch).points;
  const requests = calls.filter((call) => call.position !== undefined);
  const positional = [...groupBy(requests, ({ channel }) => channel)].flatMap(([channel, own]) => {
    const hasPoint = byId.some((each) => each.channel === channel);
    return needsPositions(own, batch, hasPoint) ? channel : [];
  });
  const routes = [...groupBy(requests, ({ instance, channel }) => `${instance.service} ${channel}`).values()];
  const counted = routes
    .filter(([first]) => positional.includes(first!.channel))
    .map((own) => choosePositions(own, batch.length));
  const message = middlesOf(batch)[0] ?? batch[0]!;
  const seen = [
    ...named.filter(({ call }) => !positional.includes(call.channel)),
    ...counted.flatMap(({ chosen }) =>
      chosen.map((call) => ({ call, message, point: `${call.channel}#0+${call.position}` })),
    ),
  ];
  const order = new Map(calls.map((call, at) => [call, at]));
  const found = choose(
    seen.sort((a, b) => order.get(a.call)! - order.get(b.call)!),
    batch,
  );
  for (const call of counted.flatMap(({ omitted }) => omitted)) omit(found, call);
  const written = routes.flatMap((own): Written[] => {
    const writes = own.filter(mayWrite);
    const hasIds = writes.some(({ points }) => [...points.values()].some((point) => !point.includes('+')));
    return writes.slice(0, 1).map(({ channel, instance }) => ({ channel, service: instance.service, hasIds }));
  });
  return { ...found, written, positional };
}

/** @param isShared Several services may each get the same message. */
export function redeliveredIn(history: History, isShared: boolean): Set<string> {
  const deliveries = eventsOf(history, 'delivered').flatMap(({ process, lane, records }) =>
    records.map(({ id, position }) => ({ id, key: `${isShared && process} ${lane} ${position} ${id}` })),
  );
  return new Set([...groupBy(deliveries, ({ key }) => key).values()].flatMap(([, again]) => again?.id ?? []));
}

/** The points that ids give, without the work after a redelivery, and without a repeat that only one message had. */
function recurringIn(calls: readonly Call[], batch: readonly Message[], redelivered: ReadonlySet<string>): Seen[] {
  const seen = calls.flatMap((call) =>
    [...call.points].flatMap(([message, point]) =>
      batch.includes(message) && !isPositional(point) ? { call, message, point } : [],
    ),
  );
  const all = alignWrites(seen, batch.length);
  const holders = groupBy(all, ({ call, point }) => `${call.instance.service} ${point}`);
  const [begun, repeating, made] = [new Set<string>(), new Set<string>(), new Set<string>()];
  return all.filter(({ call, message, point }) => {
    const { instance, channel, shape, label } = call;
    const own = `${instance.service} ${message.id}`;
    if (channel === 'delivery' && begun.has(own) && redelivered.has(message.id)) repeating.add(own);
    if (!isWork(call)) return true;
    begun.add(own);
    const isRepeat = made.size === made.add(`${own} ${channel} ${shape || label}`).size;
    return !repeating.has(own) && !(isRepeat && holders.get(`${instance.service} ${point}`)!.length === 1);
  });
}

function choose(seen: readonly Seen[], batch: readonly Message[]): FoundPoints {
  const middles = middlesOf(batch);
  // The first message of a process also prepares statements and loads scripts, so it stands for no other.
  const inMiddle = new Set(seen.filter(({ message, point }) => middles.includes(message) || isPositional(point)));
  const atEnd = seen.filter(({ message }) => middles.includes(batch[batch.indexOf(message) - 1]!));
  const found: FoundPoints = { points: [], omitted: new Map() };
  const names = new Set<string>();
  const shapes = new Map<string, number>();
  for (const each of new Set([...inMiddle, ...atEnd])) {
    const { call, point, ordinal, isInterleaved } = each;
    const { channel, label, protocol, role, roles, ownErrors, isInTransaction, bytes, instance } = call;
    const isAtEnd = !inMiddle.has(each);
    const shape = `${instance.service} ${channel} ${call.shape || point}`;
    const count = shapes.get(shape) ?? 0;
    const isKnown = isInterleaved || names.has(`${instance.service} ${point}`);
    // BEGIN changes nothing, so a fault there is the same as one before the next request.
    if (role === 'begin' || (COMMIT_APIS.includes(channel) && !point.endsWith('#1'))) continue;
    if ((isKnown || isAtEnd) && count > 0) continue;
    if (isKnown || (count >= SAME_SHAPE_MAX && point.includes('+'))) {
      omit(found, call);
      continue;
    }
    names.add(`${instance.service} ${point}`);
    shapes.set(shape, count + 1);
    const request = {
      ...(role && { role, shape: call.shape }),
      ...(roles && { roles }),
      ...(ordinal && { ordinal }),
      ...(ownErrors && { ownErrors }),
      ...(call.isUnacknowledged && { isUnacknowledged: true }),
      ...(isInTransaction && { isInTransaction }),
      ...(isPositional(point) && { bytes: bytes! }),
    };
    found.points.push({ point, channel, label, protocol, service: instance.service, isAtEnd, ...request });
  }
  return found;
}

function omit({ omitted }: FoundPoints, { channel, shape }: Call): void {
  omitted.set(channel, (omitted.get(channel) ?? new Set()).add(shape || 'an unreadable request'));
}
