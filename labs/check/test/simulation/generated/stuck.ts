/**
 * The bugs after which a service handles no further message.
 *
 * A restart leaves no trace of some of them in any server, so the script itself records when one affects a message.
 */
import type { Service } from '../script.ts';
import type { Bug } from './bugs.ts';

/** A fault that ends the process sooner than this has not left it stuck. */
const STUCK_AFTER_MS = 2000;
const RETRY_MS = 500;

/** Why a service was stuck, by the lock or flag that caused it. The instances share it, and none reads it. */
export type Stalls = Map<string, string>;

/** Surrounds each attempt to handle a message. */
export type Guard = (attempt: () => Promise<unknown>, isRetry: boolean) => Promise<unknown>;

export function guardOf(service: Service, bug: Bug | undefined, stalls: Stalls): Guard {
  switch (bug) {
    case 'mutex-never-released':
      return leakedMutex(service, stalls);
    case 'lock-row-never-released':
      return lockRow(service, stalls);
    case 'breaker-never-closes': {
      let isOpen = false;
      return breaker(stalls, { isOpen: async () => isOpen, open: async () => (isOpen = true) });
    }
    case 'flag-row-never-cleared':
      return breaker(stalls, {
        isOpen: async () => (await service.db.select('switches', { where: { id: 'suspended' } })).length > 0,
        open: () => service.db.claim('switches', { id: 'suspended' }),
      });
    default:
      return (attempt) => attempt();
  }
}

function leakedMutex(service: Service, stalls: Stalls): Guard {
  let isLeaked = false;
  return async (attempt) => {
    if (isLeaked) {
      await service.sleep(STUCK_AFTER_MS);
      stalls.set('mutex', 'a handler waits for a mutex that an error has left locked');
      return new Promise(() => {});
    }
    return attempt().catch((error: unknown) => {
      isLeaked = true;
      throw error;
    });
  };
}

/** The lock has no lease, so it outlives an owner that crashes. */
function lockRow(service: Service, stalls: Stalls): Guard {
  const { db } = service;
  const id = 'ledger';
  // Each job of a check has a separate database.
  const key = service.env.DB!.split('/').at(-1)!;
  return async (attempt) => {
    for (let waitedMs = 0; !(await db.claim('locks', { id })); waitedMs += RETRY_MS) {
      if (waitedMs >= STUCK_AFTER_MS) stalls.set(key, 'a handler waits for a lock row that has no owner');
      await service.sleep(RETRY_MS);
    }
    stalls.delete(key);
    return attempt().finally(() => db.delete('locks', id));
  };
}

/** The message that failed gets its retries. All later ones are committed without their work. */
function breaker(stalls: Stalls, state: { isOpen(): Promise<boolean>; open(): Promise<unknown> }): Guard {
  return async (attempt, isRetry) => {
    if (isRetry) await state.open();
    else if (await state.isOpen()) return stalls.set('breaker', 'a circuit breaker drops every message');
    return attempt();
  };
}
