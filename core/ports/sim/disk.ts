/**
 * A simulated disk with directories, files, a capacity, locks and power loss. It outlives its processes.
 *
 * Invariant: creations, renames and removals are journaled in order. `flushDirectory` makes those of one directory
 * durable. A power loss undoes a seeded suffix of the rest. `inode.ts` handles file contents.
 */
import { createHash } from 'node:crypto';
import { FilesError } from '../files.ts';
import type { Inode, PowerCutOutcome } from './inode.ts';
import type { SimLife } from './process.ts';
import type { SimRandom } from './random.ts';
import type { SimWorld } from './world.ts';

interface DirectoryNode {
  readonly kind: 'directory';
  readonly entries: Map<string, DiskNode>;
  /** The disk's change counter when the entries last changed. */
  changedAt: number;
}

type DiskNode = DirectoryNode | Inode;

export interface DiskOperation {
  readonly kind: 'open' | 'append' | 'writeAt' | 'read' | 'flush' | 'truncate' | 'rename' | 'remove' | 'flushDirectory';
  readonly path: string;
  readonly position: number;
  readonly bytes: number;
}

/** An injected fault for an operation. `delayMs` applies only to flushes, because other operations take no time. */
type DiskVerdict = undefined | { readonly error: string } | { readonly delayMs: number };

/** ENOSPC rejects writes that need more space. The others reject all writes. Reads still work. */
type DiskFailure = 'ENOSPC' | 'EIO' | 'EROFS';

const WRITINGS: ReadonlySet<DiskOperation['kind']> = new Set([
  'append',
  'writeAt',
  'truncate',
  'flush',
  'flushDirectory',
]);

interface FailingFolder {
  /** Ends with a slash. */
  readonly prefix: string;
  readonly code: DiskFailure;
}

/** The directory changes of one operation, which are undone together. */
interface JournalEntry {
  readonly folders: readonly DirectoryNode[];
  readonly undo: () => void;
}

interface PowerCutReport {
  readonly outcomes: ReadonlyMap<string, PowerCutOutcome>;
  readonly entriesLost: number;
}

export class SimDisk {
  readonly name: string;
  readonly root: DirectoryNode = newDirectory();
  /** Null means unlimited. */
  capacityBytes: number | null = null;
  flushLatencyMs: readonly [min: number, max: number];
  /** Called before every operation. */
  intercept: ((operation: DiskOperation) => DiskVerdict) | null = null;
  readonly latency: SimRandom;
  readonly #failing = new Set<FailingFolder>();
  readonly #locks = new Map<string, SimLife>();
  #journal: JournalEntry[] = [];
  #usedBytes = 0;
  #changes = 0;

  constructor(world: SimWorld, name: string, flushLatencyMs: readonly [number, number]) {
    this.name = name;
    this.flushLatencyMs = flushLatencyMs;
    this.latency = world.random(`disk:${name}`);
  }

  /** Fails writes under `folder` until the returned function is called. Use '/' for the whole disk. */
  fail(folder: string, code: DiskFailure): () => void {
    const names = namesOf(folder);
    const failing: FailingFolder = { prefix: names.length === 0 ? '/' : `/${names.join('/')}/`, code };
    this.#failing.add(failing);
    return () => void this.#failing.delete(failing);
  }

  /** Returns the injected fault for an operation, if any. */
  verdict(operation: DiskOperation): DiskVerdict {
    const { kind, path, bytes } = operation;
    for (const { prefix, code } of this.#failing) {
      const isHit = code === 'ENOSPC' ? kind === 'append' && bytes > 0 : WRITINGS.has(kind);
      if (isHit && `/${namesOf(path).join('/')}/`.startsWith(prefix)) return { error: code };
    }
    return this.intercept?.(operation);
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  find(path: string): DiskNode | null {
    const names = namesOf(path);
    return this.#walk(names, names.length);
  }

  #walk(names: readonly string[], depth: number): DiskNode | null {
    let node: DiskNode = this.root;
    for (let at = 0; at < depth; at += 1) {
      if (node.kind !== 'directory') return null;
      const next = node.entries.get(names[at]!);
      if (next === undefined) return null;
      node = next;
    }
    return node;
  }

  /** Returns the parent directory and base name of `path`. Throws ENOENT if the parent does not exist. */
  parent(path: string, operation: string): { readonly folder: DirectoryNode; readonly name: string } {
    const names = namesOf(path);
    const name = names.at(-1);
    if (name === undefined) throw new FilesError('EISDIR', path, operation);
    const folder = this.#walk(names, names.length - 1);
    if (folder === null) throw new FilesError('ENOENT', path, operation);
    if (folder.kind !== 'directory') throw new FilesError('ENOTDIR', path, operation);
    return { folder, name };
  }

  /** Sets entries, or removes those set to null, in one journaled operation. */
  change(changes: readonly (readonly [folder: DirectoryNode, name: string, node: DiskNode | null])[]): void {
    const before = changes.map(([folder, name]) => folder.entries.get(name) ?? null);
    for (const [folder, name, node] of changes) this.#setEntry(folder, name, node);
    const undo = () => {
      for (let index = changes.length - 1; index >= 0; index -= 1) {
        const [folder, name] = changes[index]!;
        this.#setEntry(folder, name, before[index]!);
      }
    };
    this.#journal.push({ folders: changes.map(([folder]) => folder), undo });
    for (const node of before) if (node !== null) this.#dropIfUnlinked(node, changes);
  }

  #setEntry(folder: DirectoryNode, name: string, node: DiskNode | null): void {
    if (node === null) folder.entries.delete(name);
    else folder.entries.set(name, node);
    this.changed(folder);
  }

  /** Updates the node's change counter. */
  changed(node: DiskNode): void {
    node.changedAt = ++this.#changes;
  }

  /** Allocates `delta` more bytes. Returns false if the disk is full. */
  charge(delta: number): boolean {
    if (delta > 0 && this.capacityBytes !== null && this.#usedBytes + delta > this.capacityBytes) return false;
    this.#usedBytes += delta;
    return true;
  }

  /** Called when a handle of the file is closed. */
  released(inode: Inode): void {
    inode.handleCount -= 1;
    if (inode.handleCount === 0 && !inode.linked) this.charge(-inode.allocatedBytes);
  }

  /** Returns the directory's current journal entries, to pass to `directoryFlushed`. */
  beginDirectoryFlush(folder: DirectoryNode): ReadonlySet<object> {
    return new Set(this.#journal.filter((entry) => entry.folders.includes(folder)));
  }

  directoryFlushed(entries: ReadonlySet<object>): void {
    this.#journal = this.#journal.filter((entry) => !entries.has(entry));
  }

  takeLock(path: string, life: SimLife): boolean {
    const key = namesOf(path).join('/');
    if (this.#locks.has(key)) return false;
    this.#locks.set(key, life);
    return true;
  }

  releaseLock(path: string): void {
    this.#locks.delete(namesOf(path).join('/'));
  }

  releaseLocks(life: SimLife): void {
    for (const [path, holder] of this.#locks) if (holder === life) this.#locks.delete(path);
  }

  /** Loses a random part of the unflushed data, or all of it with `takesAll`. */
  powerCut(random: SimRandom, takesAll = false): PowerCutReport {
    const kept = takesAll ? 0 : random.integer(this.#journal.length + 1);
    const entriesLost = this.#journal.length - kept;
    for (let index = this.#journal.length - 1; index >= kept; index -= 1) this.#journal[index]!.undo();
    this.#journal = [];
    const outcomes = new Map<string, PowerCutOutcome>();
    this.#usedBytes = 0;
    for (const [path, inode] of this.files()) {
      const outcome = inode.powerCut(random, takesAll);
      outcomes.set(path, outcome);
      if (outcome !== 'untouched') this.changed(inode);
      inode.linked = true;
      inode.handleCount = 0;
      inode.reservedBytes = 0;
      this.#usedBytes += inode.size;
    }
    return { outcomes, entriesLost };
  }

  /** All files with their paths, in order. */
  files(): [path: string, inode: Inode][] {
    const found: [string, Inode][] = [];
    walk(this.root, '', (path, inode) => found.push([path, inode]));
    return found;
  }

  /** Copies of all files as processes see them. */
  snapshot(): Map<string, Buffer> {
    return new Map(this.files().map(([path, inode]) => [path, Buffer.from(inode.data.subarray(0, inode.size))]));
  }

  /** Hashes all paths and contents. */
  hash(): string {
    const hash = createHash('sha256');
    for (const [path, inode] of this.files()) {
      hash.update(`${path}\0${inode.size}\0`);
      hash.update(inode.data.subarray(0, inode.size));
    }
    return hash.digest('hex');
  }

  /** Overwrites bytes silently, to simulate bit rot. */
  corrupt(path: string, position: number, bytes: Uint8Array): void {
    const node = this.find(path);
    if (node?.kind !== 'file') throw new FilesError('ENOENT', path, 'corrupt');
    node.write(bytes, position);
    this.changed(node);
  }

  #dropIfUnlinked(node: DiskNode, changes: readonly (readonly [DirectoryNode, string, DiskNode | null])[]): void {
    if (changes.some(([, , now]) => now === node)) return;
    walk(node, '', (_, inode) => {
      inode.linked = false;
      if (inode.handleCount === 0) this.charge(-inode.allocatedBytes);
    });
  }
}

export function newDirectory(): DirectoryNode {
  return { kind: 'directory', entries: new Map(), changedAt: 0 };
}

/** A bounded cache of split paths. */
const split = new Map<string, readonly string[]>();
const SPLIT_MAX = 10_000;

/** Splits a normalized path. `/a/./b//c` equals `a/b/c`, and `..` is resolved. */
export function namesOf(path: string): readonly string[] {
  let names = split.get(path);
  if (names === undefined) {
    names = splitPath(path);
    if (split.size >= SPLIT_MAX) split.clear();
    split.set(path, names);
  }
  return names;
}

function splitPath(path: string): string[] {
  const names: string[] = [];
  for (const name of path.split(/[\\/]/)) {
    if (name === '' || name === '.') continue;
    if (name === '..') names.pop();
    else names.push(name);
  }
  return names;
}

export function sortedNames(folder: DirectoryNode): string[] {
  return [...folder.entries.keys()].sort();
}

function walk(node: DiskNode, path: string, visit: (path: string, inode: Inode) => void): void {
  if (node.kind === 'file') {
    visit(path, node);
    return;
  }
  for (const name of sortedNames(node)) walk(node.entries.get(name)!, `${path}/${name}`, visit);
}
