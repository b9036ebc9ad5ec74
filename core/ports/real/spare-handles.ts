/**
 * Keeps a reserve of descriptors that only files and connections to other nodes can use.
 *
 * Invariant: the reserve is refilled before a connection is accepted, if necessary by closing that connection. However
 * many clients connect, a broker can therefore open up to `SPARES_MAX` segments, indexes and checkpoints at once.
 *
 * A system-wide descriptor or memory shortage depends on other processes, so the call blocks briefly and retries.
 */
import fs from 'node:fs';
import { devNull } from 'node:os';
import { isOutOfHandles, Shortage } from '../shortage.ts';

const SPARES_MAX = 16;
/** Writers that can wait leave this many descriptors for those that cannot. */
const SPARES_FOR_URGENT = 8;
const ROOM_POLL_MS = 20;
const PAUSE_MS = 5;
const PAUSES_MAX = 50;
/** After an unsuccessful wait, failures are reported immediately for this long. */
const PAUSES_AGAIN_MS = 5_000;

const spares: number[] = [];
let isKept = false;
let noPauseUntilMs = 0;
const pauseCell = new Int32Array(new SharedArrayBuffer(4));

/** Process-wide, like the descriptor limit. */
export const shortage = new Shortage();

/** Runs an action that needs a descriptor, and retries if none was available. Throws the last error. */
export function withHandle<T>(action: () => T): T {
  if (!isKept) keepSpares();
  try {
    return action();
  } catch (error) {
    return again(action, error);
  }
}

function again<T>(action: () => T, first: unknown): T {
  let error = first;
  for (let pauses = 0; isWorthAnotherTry(error);) {
    const spare = spares.pop();
    if (spare !== undefined) {
      fs.closeSync(spare);
      shortage.ask(false);
    } else if (!shortage.ask(true)) {
      if (isOwnLimit(error) || pauses++ === PAUSES_MAX || performance.now() < noPauseUntilMs) break;
      if (pauses === PAUSES_MAX) noPauseUntilMs = performance.now() + PAUSES_AGAIN_MS;
      Atomics.wait(pauseCell, 0, 0, PAUSE_MS);
    }
    try {
      return action();
    } catch (next) {
      error = next;
    }
  }
  throw error;
}

/** Waiting cannot help with the per-process limit, because the wait blocks this process. */
function isOwnLimit(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'EMFILE';
}

function isWorthAnotherTry(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | null)?.code;
  return isOutOfHandles(error) || code === 'ENOMEM' || code === 'EAGAIN' || code === 'EINTR';
}

/** Starts keeping the reserve. */
function keepSpares(): void {
  isKept = true;
  refillSpares();
}

/**
 * Called after a descriptor is closed and before a connection is accepted. Returns false if the reserve is not full.
 */
export function refillSpares(): boolean {
  if (!isKept) return true;
  try {
    while (spares.length < SPARES_MAX) spares.push(fs.openSync(devNull, 'r'));
    return true;
  } catch {
    return false;
  }
}

/** Frees a reserved descriptor for a connection to another node. Returns false if there is none. */
export function giveSpare(): boolean {
  const spare = spares.pop();
  if (spare === undefined) return false;
  fs.closeSync(spare);
  return true;
}

export function hasRoom(): boolean {
  return !isKept || spares.length > SPARES_FOR_URGENT || refillSpares();
}

/** Returns null if writers that can wait may open files now. */
export function whenRoom(): Promise<void> | null {
  if (hasRoom()) return null;
  return new Promise((resolve) => {
    const look = (): void => {
      shortage.ask(false);
      if (hasRoom()) resolve();
      else setTimeout(look, ROOM_POLL_MS);
    };
    setTimeout(look, ROOM_POLL_MS);
  });
}
