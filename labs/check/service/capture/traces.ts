/** Where the values of the captured messages have gone. mqlab does not know their ids, so it searches all that is new. */
import { destinationIn, titleOf } from '../broker-terms.ts';
import { nameOf } from '../rig/effect-source.ts';
import { isIgnored } from '../rig/expectations.ts';
import type { Publication } from '../rig/publication.ts';
import type { Rig } from '../rig/rig.ts';
import { snapshotOf } from '../run/snapshots.ts';
import { candidatesOf } from '../run/traffic.ts';
import type { Entry, Snapshot } from '../stores/collection.ts';
import { editsBetween } from '../stores/difference.ts';
import { collectionIn } from '../stores/effect.ts';
import { PROBE_INTERVAL_MS, PROCESS_SILENCE_MS, TIMER_MS } from '../timing.ts';

export class Traces {
  readonly #rig: Rig;
  readonly #before: Snapshot;
  /** By table or output, the words in what is new there. */
  #stored = new Map<string, Set<string>>();
  readonly #sent = new Map<string, Set<string>>();
  #earlier: Set<string> | undefined;

  /** @param before From after the service's migrations. */
  constructor(rig: Rig, before: Snapshot) {
    this.#rig = rig;
    this.#before = before;
  }

  /** Reads until the service has done something, and has then been idle. */
  async awaitWork(outputs: () => readonly Publication[]): Promise<void> {
    const rig = this.#rig;
    const sizeOf = (): number =>
      [...this.#stored.values(), ...this.#sent.values()].reduce((sum, { size }) => sum + size, 0);
    const beganMs = rig.now();
    for (let changedAtMs = beganMs; rig.now() - beganMs < TIMER_MS; await rig.wait(PROBE_INTERVAL_MS)) {
      const size = sizeOf();
      await this.#read();
      this.#addOutputs(outputs());
      if (sizeOf() !== size) changedAtMs = rig.now();
      else if (size > 0 && rig.now() - changedAtMs > PROCESS_SILENCE_MS) return;
    }
  }

  #addOutputs(outputs: readonly Publication[]): void {
    const { deadLetters, conversation } = this.#rig;
    for (const { routes, body, key } of outputs) {
      const words = wordsIn([body, key].flatMap((each) => (each ? conversation.decode(each) : [])));
      for (const name of [...routes.keys()].filter((each) => !deadLetters.isSuspect(each)).map(titleOf))
        this.#sent.set(name, new Set([...(this.#sent.get(name) ?? []), ...words]));
    }
  }

  readonly effectsWith = (value: string): string[] => [...this.tablesWith(value), ...namesWith(value, this.#sent)];

  tablesWith(value: string): string[] {
    return namesWith(value, this.#stored);
  }

  readonly existed = (value: string): boolean => {
    this.#earlier ??= wordsIn(this.#before.collections.flatMap(({ entries }) => entries.flatMap(textsOf)));
    return this.#earlier.has(normalized(value));
  };

  async #read(): Promise<void> {
    const rig = this.#rig;
    const { collections } = await snapshotOf(rig, true);
    this.#stored = new Map();
    for (const after of collections.filter(({ name }) => !isIgnored(name, rig.settings))) {
      const edits = editsBetween(collectionIn(this.#before, after.store, after.name), after);
      this.#stored.set(after.name, wordsIn(edits.flatMap(({ now }) => (now ? textsOf(now) : []))));
    }
    for (const source of [...rig.sources, ...candidatesOf(rig)].filter((each) => !destinationIn(nameOf(each))))
      this.#sent.set(nameOf(source), wordsIn((await source.read().catch(() => [])).map(({ text }) => text)));
  }
}

function namesWith(value: string, words: ReadonlyMap<string, ReadonlySet<string>>): string[] {
  return [...words].flatMap(([name, own]) => (own.has(normalized(value)) ? name : []));
}

function textsOf({ cells, arrays }: Entry): string[] {
  const own = [...cells.values()].flatMap(({ kind, text }) => (kind === 'time' ? [] : text));
  return [...own, ...[...arrays.values()].flat().flatMap(textsOf)];
}

/** `invoice-ORD-7` also counts as `ORD-7` and as `7`. */
function wordsIn(texts: readonly string[]): Set<string> {
  const tailsOf = (word: string): string[] => [
    word,
    ...[1, 2].map((count) => word.replace(new RegExp(`^([A-Za-z]+[-_]){${count}}`), '')),
  ];
  return new Set(
    texts
      .flatMap((text) => text.match(/[\w-]+/g) ?? [])
      .flatMap(tailsOf)
      .map(normalized),
  );
}

/** A store may keep a UUID in upper case, or without its dashes. */
export function normalized(word: string): string {
  return word.replaceAll('-', '').toLowerCase();
}
