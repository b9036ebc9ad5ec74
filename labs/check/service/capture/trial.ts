/** Gives the service copies of the captured message, as the run without faults of a check does. */

import { initialProfile } from '../faults/profile.ts';
import { CheckSetupError } from '../result.ts';
import { isSameTable } from '../rig/background.ts';
import { IdPattern } from '../rig/id-pattern.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import { judgedNames } from '../run/accounting.ts';
import { baseline } from '../run/baseline.ts';
import { snapshotOf } from '../run/snapshots.ts';
import { Feed } from '../sources/feed.ts';
import type { Collection, Entry } from '../stores/collection.ts';
import { editsBetween } from '../stores/difference.ts';
import { collectionIn } from '../stores/effect.ts';
import { isBookkeeping } from '../stores/names.ts';
import { type Field, fieldsIn } from './fields.ts';
import { normalized } from './traces.ts';

export interface Trial {
  readonly effects: readonly string[];
  /** The tables in which the service expects a row that only the producer writes. */
  readonly needed: readonly string[];
  /** The field of the message by which it looks for that row. */
  readonly path?: readonly string[];
  /** Why the copies do not work. */
  readonly error: string | undefined;
}

/** @param written The tables that got the ids of the producer's own messages. */
export async function tryCopies(rig: Rig, written: readonly string[]): Promise<Trial> {
  const feed = new Feed(rig);
  const lookups = watchLookups(rig, feed);
  const before = await snapshotOf(rig);
  const error = await baseline({ rig, feed, profile: initialProfile(rig.settings.stuckTimeoutMs) }).then(
    () => undefined,
    (thrown: unknown) => (thrown instanceof CheckSetupError ? thrown.message : Promise.reject(thrown)),
  );
  const { collections } = await snapshotOf(rig);
  // A start may add a few rows, such as sample data.
  const isFilled = (after: Collection): boolean =>
    editsBetween(collectionIn(before, after.store, after.name), after).some(({ now }) => now && hasNewValue(now));
  const fresh = feed.sent.flatMap((each) => newFieldsOf(each, rig)).map(({ text }) => text);
  const hasNewValue = ({ ids, cells }: Entry): boolean =>
    ids.length > 0 ||
    [...cells.values()].some(({ text }) => fresh.some((each) => normalized(text).includes(normalized(each))));
  const unfilled = collections.filter((each) => written.includes(each.name) && !isFilled(each)).map(({ name }) => name);
  const effects = error === undefined ? judgedNames(rig) : [];
  // A handler that fails stops at its last lookup.
  for (const [target, path] of [...lookups].reverse()) {
    const needed = unfilled.filter((name) => isSameTable(target, name));
    if (needed.length > 0) return { effects, error, needed, path };
  }
  // No proxy sees a lookup in a file, and a foreign key names its table only in the error.
  const isUnseen = error !== undefined && (rig.settings.sqlite.length > 0 || /foreign key/i.test(error));
  return { effects, error, needed: isUnseen ? unfilled.filter((each) => !isBookkeeping(each)) : [] };
}

function newFieldsOf({ value }: Message, { settings }: Rig): Field[] {
  return fieldsIn(value).filter(({ text }) => !settings.message!.includes(text));
}

/** By table, the field with a new value that the service used there first, for the first copy. */
function watchLookups(rig: Rig, { sent }: Feed): ReadonlyMap<string, readonly string[]> {
  const lookups = new Map<string, readonly string[]>();
  rig.conversation.onResponse = ({ request, isError }) => {
    const targets = isError ? [] : request.targets.filter((each) => !lookups.has(each));
    if (targets.length === 0) return;
    // A new group may skip the very first one.
    const fields = sent.slice(0, 2).flatMap((each) => newFieldsOf(each, rig));
    const used = fields.find(({ text }) => IdPattern.occurs(text, request.text));
    for (const target of used ? targets : []) lookups.set(target, used!.path);
  };
  return lookups;
}
