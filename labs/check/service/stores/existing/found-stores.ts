/**
 * The stores that mqlab found in the service's configuration, and that the user did not name.
 *
 * Invariant: the service starts only if each is empty, or has only what checks on this machine have written there.
 * A store that mqlab cannot read completely is taken to have data.
 */
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import { FoundStoreError } from '../../result.ts';
import { parseDependency } from '../address.ts';
import type { Lens } from '../collection.ts';
import { maskSecrets } from '../masking.ts';
import { State, type StoreTarget } from '../state.ts';
import { Census } from './census.ts';
import { Changes } from './changes.ts';
import { OwnEntries } from './own-entries.ts';

export interface FoundStore extends Pick<StoreTarget, 'name' | 'text' | 'isFile' | 'env'> {
  /** Such as `.env`. */
  readonly origin: string;
}

const WITHOUT_IDS: Lens = { find: () => [], generalize: (text) => text, entities: new Set() };
/** More than `OwnEntries` keeps. */
const TEXTS_MAX = 100_000;

/** Keeps the text of each entry. */
class Contents extends Census {
  readonly texts = new Set<string>();

  override add(text: string): void {
    if (this.texts.size < TEXTS_MAX) this.texts.add(text);
    else this.isComplete = false;
  }
}

export class FoundStores {
  readonly #admitted = new Map<string, FoundStore>();

  /** @throws FoundStoreError */
  async admit(stores: readonly FoundStore[]): Promise<void> {
    const problems: string[] = [];
    for (const store of stores.filter(({ text }) => !this.#admitted.has(text))) {
      const reason = await objectionTo(store).catch(({ message }: Error) => `and mqlab cannot read it. ${message}`);
      if (reason === undefined) this.#admitted.set(store.text, store);
      else problems.push(refusalOf(store, reason));
    }
    if (problems.length === 0) return;
    const rule = 'The service was not started, because a check writes only to a store that you name or that is empty.';
    const advice = 'Before you name one with data, give --message a complete message for a test account.';
    throw new FoundStoreError([...problems, rule, advice].join('\n'));
  }

  /** Call it when the service has stopped, so that the next check or a replay accepts what this one has written. */
  async close(): Promise<void> {
    for (const store of this.#admitted.values()) {
      const own = new OwnEntries(placeOf(store));
      const { texts = [] } = (await contentsOf(store).catch(() => undefined)) ?? {};
      own.save([...texts].filter((text) => !own.has(text, '')).map((text) => [text, '']));
    }
  }
}

async function objectionTo(store: FoundStore): Promise<string | undefined> {
  const contents = await contentsOf(store);
  if (contents === undefined) return 'and mqlab cannot tell whether it has data';
  const own = new OwnEntries(placeOf(store));
  if ([...contents.texts].some((text) => !own.has(text, ''))) return 'and it has data';
  return contents.isComplete ? undefined : 'and it may have data that mqlab cannot list';
}

/** Undefined if it is not a store that mqlab can read. */
async function contentsOf(store: FoundStore): Promise<Contents | undefined> {
  const state = await State.open([{ ...store, isOnlyWatched: true }], '.', WITHOUT_IDS);
  try {
    if (!state.reads(store.name)) return undefined;
    const census = new Contents();
    // Where the address names a database, the proxy keeps the service out of the others.
    await state.survey(state.first, census, store.isFile || !parseDependency(store.name, store.text).database);
    // A store that is read only where it is written is listed by its guard.
    const never = (): boolean => false;
    const context = { census, changes: new Changes(), hasId: never, hasNewOffset: never, hasEntity: never };
    await (await state.openGuard(store.name, { ...context, onGap: () => (census.isComplete = false) }))?.close();
    return census;
  } finally {
    await state.close();
  }
}

/** It has no password, which a hash would confirm. */
function placeOf({ name, text, isFile }: FoundStore): string {
  if (isFile) return text;
  const { address, database = '' } = parseDependency(name, text);
  return `${address.host}:${address.port}/${database}`;
}

function refusalOf({ name, text, isFile, origin }: FoundStore, reason: string): string {
  const problem = `${reason.replace(/\.$/, '')}. If the check may change its data, name it with`;
  if (isFile) return `The database ${text} is in ${origin}, ${problem} --sqlite ${shellWord(text)}.`;
  const other = /^https?:/i.test(text) ? `add --env ${name}={http} for a stub` : 'name a test database with that flag';
  const shown = maskSecrets(text, parseDependency(name, text).secrets);
  return `${name}=${shown} is in ${origin}, ${problem} --dependency ${name}=ADDRESS. Otherwise, ${other}.`;
}
