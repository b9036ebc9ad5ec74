/**
 * Counts the fault points of a dependency from the delivery, if its requests do not show every message's id. That is so
 * with TLS, and with compression, which leaves a few ids readable by chance.
 */
import { mayWrite } from '../faults/writes.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';

const POSITIONS_MAX = 8;
/** Unreadable requests are taken to be alike if their sizes differ by less than this share. */
const SIZE_TOLERANCE = 0.1;

/**
 * @param calls Those to one dependency.
 * @param hasPoint Whether the ids have given it a point.
 */
export function needsPositions(calls: readonly Call[], batch: readonly Message[], hasPoint: boolean): boolean {
  const isNamed = (message: Message): boolean =>
    calls.some(({ points }) => points.get(message)?.includes('#0+') === false);
  if (!hasPoint) return true;
  // A decoder undoes the encodings that it knows, so a message without a request may have needed none.
  return calls.every(({ shape }) => shape === '') && !batch.every(isNamed);
}

/**
 * Chooses the requests of about one message, and each later one that is of a new kind.
 * @param calls Those of one service to one dependency.
 */
export function choosePositions(calls: readonly Call[], messages: number): { chosen: Call[]; omitted: Call[] } {
  const isAlike = (a: Call, b: Call): boolean =>
    a.shape === b.shape && (a.shape !== '' || Math.abs(a.bytes! - b.bytes!) <= SIZE_TOLERANCE * b.bytes!);
  const perMessage = Math.ceil(calls.length / messages);
  const wanted: Call[] = [];
  for (const call of calls)
    if (call.position! <= perMessage + 1 || !wanted.some((each) => isAlike(call, each))) wanted.push(call);
  const [largest] = wanted.filter(mayWrite).sort((a, b) => b.bytes! - a.bytes!);
  const chosen = wanted.filter((call, at) => at < POSITIONS_MAX || call === largest);
  return { chosen, omitted: wanted.filter((call) => !chosen.includes(call)) };
}
