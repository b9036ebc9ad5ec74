/**
 * The names that a run has on a cluster, saved so that the next run can delete them after SIGKILL.
 *
 * The file has one JSON array per line: the cluster id, and then each name that was added or removed. It has no address
 * and no credentials, because the next run uses its own.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  abandonedJournals,
  JOURNAL,
  releaseScratch,
  removeScratch,
  scratchDirectory,
} from '@mqlab/core/ports/real/scratch-directory.ts';

export type Kind = 'topic' | 'group' | 'transactional id';
type Line = readonly ['cluster' | Kind, name: string, isPresent?: boolean];

const FILE = 'names.jsonl';

export class Journal {
  readonly #names: Record<Kind, Set<string>> = { topic: new Set(), group: new Set(), 'transactional id': new Set() };
  /** Nothing is saved without it. */
  clusterId: string | null = null;
  #directory: string | null = null;

  /** The journals that dead processes have left for this cluster. Close each. */
  static abandonedOn(clusterId: string): Journal[] {
    return [...abandonedJournals()].flatMap((directory) => {
      const [first, ...lines] = linesIn(directory);
      if (first?.[1] !== clusterId) {
        releaseScratch(directory);
        return [];
      }
      const journal = new Journal();
      for (const [kind, name, isPresent] of lines) journal.set(kind as Kind, name, isPresent === true);
      [journal.clusterId, journal.#directory] = [clusterId, directory];
      return journal;
    });
  }

  get isEmpty(): boolean {
    return Object.values(this.#names).every(({ size }) => size === 0);
  }

  namesOf(kind: Kind): string[] {
    return [...this.#names[kind]];
  }

  /** Returns false if that changes nothing. */
  set(kind: Kind, name: string, isPresent: boolean): boolean {
    const names = this.#names[kind];
    if (names.has(name) === isPresent) return false;
    if (isPresent) names.add(name);
    else names.delete(name);
    if (this.clusterId === null) return true;
    const lines: Line[] = this.#directory === null ? [['cluster', this.clusterId]] : [];
    lines.push([kind, name, isPresent]);
    try {
      this.#directory ??= scratchDirectory(JOURNAL);
      appendFileSync(join(this.#directory, FILE), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    } catch {
      // A full or read-only disk must not keep this process from deleting the names itself.
    }
    return true;
  }

  /** Deletes the file, or leaves it to a later run if names remain. */
  close(): void {
    if (this.#directory !== null) (this.isEmpty ? removeScratch : releaseScratch)(this.#directory);
    [this.clusterId, this.#directory] = [null, null];
  }
}

function linesIn(directory: string): Line[] {
  try {
    // A last line without a line break is incomplete.
    const lines = readFileSync(join(directory, FILE), 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line));
  } catch {
    return [];
  }
}
