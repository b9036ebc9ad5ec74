/** Reads the stores before their effects are known, and refuses those that another program writes to. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import type { Search } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Rig } from '../rig/rig.ts';
import { changedBetween, type Snapshot } from '../stores/collection.ts';
import { HANDLER_SILENCE_MS, STEP_MS } from '../timing.ts';
import { bypassesOf } from './bypasses.ts';

const UNEXPLAINED_CHANGES_MAX = 2;

/** @throws CheckSetupError if a store is unreadable. */
export async function snapshotOf({ stores }: Rig, isThorough = false): Promise<Snapshot> {
  return (stores?.refresh(isThorough) ?? Promise.resolve({ collections: [] })).catch((error: Error) => {
    throw new CheckSetupError(`Cannot read the effects: ${error.message}`);
  });
}

/** Reads the stores before the service starts. @throws CheckSetupError if one is unreadable, or changes by itself. */
export async function observeIdleStores({ rig }: Search): Promise<Snapshot> {
  let latest = await snapshotOf(rig);
  let changed = latest.collections.map(({ name }) => name);
  // One change can be a key that expires.
  for (let round = 0; round < 2 && changed.length > 0; round++) {
    await rig.wait(STEP_MS * (1 + 2 * round));
    changed = changedBetween(latest, (latest = await snapshotOf(rig))).filter((name) => !isIgnored(name, rig.settings));
  }
  if (changed.length > 0) throw otherWriter(changed, 'before the service had started');
  return latest;
}

/** Returns a reader, which throws CheckSetupError if a table keeps changing while the service sends no write. */
export function guardedSnapshots(search: Search): () => Promise<Snapshot> {
  const { rig, feed } = search;
  const unexplained = new Map<string, number>();
  let latest = { atMs: 0, sinceMs: 0, changed: [] as string[] };
  return async () => {
    // A write shows in the store before its response passes the proxy, so each change is examined one read later.
    const [{ sinceMs, changed }, earlier, atMs] = [latest, rig.stores?.latest, rig.now()];
    const snapshot = await snapshotOf(rig);
    // The setup command writes to the database directly, not through a proxy.
    const isSetUp = typeof rig.settings.setup === 'string' && !feed.isIdle;
    latest = { atMs, sinceMs: latest.atMs, changed: earlier && !isSetUp ? changedBetween(earlier, snapshot) : [] };
    const { activeAtMs, writeAtMs, traits } = rig.conversation;
    const isVisible = traits.readableDependencies.size > 0 && rig.settings.sqlite.length === 0;
    const isSilent = rig.isUp && sinceMs - Math.max(activeAtMs, writeAtMs) > HANDLER_SILENCE_MS;
    for (const name of changed.filter((each) => isVisible && isSilent && !isIgnored(each, rig.settings))) {
      unexplained.set(name, (unexplained.get(name) ?? 0) + 1);
      if (unexplained.get(name)! > UNEXPLAINED_CHANGES_MAX && bypassesOf(search).length === 0)
        throw otherWriter([name], 'while the service sent no write');
    }
    return snapshot;
  };
}

function otherWriter(collections: readonly string[], when: string): CheckSetupError {
  return new CheckSetupError(
    `Another program is writing to the database: ${collections.slice(0, 5).join(', ')} changed ${when}. Stop that ` +
      `program, or use a separate database. If the service does not write there, add --ignore ${shellQuoted(collections[0]!)}.`,
  );
}
