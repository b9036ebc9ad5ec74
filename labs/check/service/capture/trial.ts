/** Gives the service copies of the captured message, as the run without faults of a check does. */

import { initialProfile } from '../faults/profile.ts';
import { eventsOf } from '../judge/history.ts';
import { CheckSetupError } from '../result.ts';
import { isSameTable } from '../rig/background.ts';
import type { Rig } from '../rig/rig.ts';
import { judgedNames } from '../run/accounting.ts';
import { baseline } from '../run/baseline.ts';
import { isMiss } from '../run/reception.ts';
import { snapshotOf } from '../run/snapshots.ts';
import { Feed } from '../sources/feed.ts';
import { editsBetween } from '../stores/difference.ts';
import { collectionIn } from '../stores/effect.ts';
import { isBookkeeping } from '../stores/names.ts';

export interface Trial {
  readonly effects: readonly string[];
  /** The tables in which the service expects a row that only the producer writes. */
  readonly needed: readonly string[];
  /** Why the copies do not work. */
  readonly error?: string;
}

/** @param written The tables that got the ids of the producer's own messages. */
export async function tryCopies(rig: Rig, written: readonly string[]): Promise<Trial> {
  const used = new Set<string>();
  rig.conversation.interceptors.add(({ targets = [], points }) => {
    // The point of a request without the id has a `+`. It may be a poll.
    if ([...points.values()].some((point) => !point.includes('+'))) for (const each of targets) used.add(each);
    return 'pass';
  });
  const before = await snapshotOf(rig);
  const error = await baseline({ rig, feed: new Feed(rig), profile: initialProfile(rig.settings.stuckTimeoutMs) }).then(
    () => undefined,
    (thrown: unknown) => (thrown instanceof CheckSetupError ? thrown.message : Promise.reject(thrown)),
  );
  const { collections } = await snapshotOf(rig);
  const unfilled = collections
    .filter(
      (each) =>
        written.includes(each.name) &&
        !editsBetween(collectionIn(before, each.store, each.name), each).some(({ now }) => now),
    )
    .map(({ name }) => name);
  const isUsed = (name: string): boolean => [...used].some((each) => isSameTable(each, name));
  const looked = unfilled.filter(isUsed);
  if (error === undefined) return { effects: judgedNames(rig), needed: looked };
  // No proxy sees a lookup in a file, and a foreign key names its table only in the error.
  const isUnseen = rig.settings.sqlite.length > 0 || /foreign key/i.test(error);
  const hasMissed = eventsOf(rig.conversation.history, 'request').some(isMiss);
  return {
    effects: [],
    error,
    needed:
      isUnseen || (hasMissed && looked.length === 0)
        ? unfilled.filter((each) => !isBookkeeping(each))
        : hasMissed
          ? looked
          : [],
  };
}
