/**
 * Selects the tests that a change can affect: those from which a chain of references leads to a changed file.
 *
 * Invariant: a doubt selects more. The quick level is always selected, because many of its tests scan the sources.
 */
import { posix } from 'node:path';
import { isTest } from '@mqlab/core/test/architecture/source-files.ts';
import { kindOf } from '../levels.ts';
import { type Reference, referencesOf, type Tree } from './references.ts';

/** Each selected test, with the chain of files from it to a changed file. The chain is empty if there is none. */
type Selection = ReadonlyMap<string, readonly string[]>;

interface Uses {
  readonly files: readonly Reference[];
  /** The commands of `mqlab` that the file may run. */
  readonly commands: ReadonlySet<string>;
}

const CONFIG = '.vitest.config.ts';
const LAUNCHER = 'core/cli/mqlab.js';
const PROGRAM = 'labs/cli/main.ts';
const SOURCE = /\.[cm]?[jt]sx?$/;
/** Anything outside the workspaces, and the manifests that decide how imports resolve. */
const GLOBAL = /^(?!(core|labs|bench|reports)\/|README\.md$|LICENSE$)|^(?!.*\/test\/).*\/package\.json$/;
/** For a file that uses the whole repository, as `npm pack` does. */
const EVERY_FILE = /^(?:\/\/| \*) @usesEveryFile\b/m;

export class TestSelector {
  readonly #paths: readonly string[];
  readonly #uses = new Map<string, Uses>();
  /** For each test, every file that it can use, with the file that refers to that one. */
  readonly #reach = new Map<string, ReadonlyMap<string, string>>();
  readonly #usingEveryFile: string[] = [];

  /** @param paths Every file of the repository, including those that the change has deleted. */
  constructor(paths: readonly string[], read: (path: string) => string) {
    this.#paths = paths;
    const tree: Tree = { files: new Set(paths), directories: new Set(paths.flatMap(directoriesAbove)) };
    const sources = paths
      .filter((path) => SOURCE.test(path))
      .map((path) => ({ path, text: read(path) }))
      .map((each) => ({ ...each, ...referencesOf(each.path, each.text, tree) }));
    const imported = new Set(
      sources.flatMap(({ path, files }) => files.map((to) => to.path).filter((to) => isTest(to) || !isTest(path))),
    );
    // A computed path can lead to data, or to a module that nothing imports.
    const loose = paths.filter((path) => !(SOURCE.test(path) && imported.has(path)));
    const data = loose.filter((path) => !path.endsWith('.ts'));
    for (const { path, text, files, around, directories, listed, words } of sources) {
      const found = [...below(around, data), ...below(directories, loose), ...below(listed, paths)]
        .filter((to) => kindOf(to) === undefined && !to.endsWith('/README.md') && mayUse(path, to))
        .concat(path === LAUNCHER ? [PROGRAM] : []);
      const runsCommands = isTest(path) || /mqlab\.js'|_LAUNCHER/.test(text);
      this.#uses.set(path, {
        files: [...files.filter((to) => to.path !== CONFIG), ...found.map((to) => ({ path: to }))],
        commands: runsCommands ? words : new Set(),
      });
      if (EVERY_FILE.test(text)) this.#usingEveryFile.push(path);
    }
    for (const path of paths) if (kindOf(path) !== undefined) this.#reach.set(path, this.#reachedFrom(path));
  }

  select(changed: readonly string[]): Selection {
    const selected = new Map<string, readonly string[]>();
    if (changed.length === 0) return selected;
    const setup = new Set(this.#uses.get(CONFIG)?.files.map(({ path }) => path));
    const global = changed.find((path) => GLOBAL.test(path) || setup.has(path));
    const suspects = changed.flatMap((path) => this.#suspectsFor(path));
    if (!changed.every(isTest)) suspects.push(...this.#usingEveryFile);
    for (const [test, reached] of this.#reach) {
      const hit = suspects.find((path) => reached.has(path));
      if (hit !== undefined) selected.set(test, chainTo(hit, reached));
      else if (global !== undefined) selected.set(test, [test, global]);
      else if (kindOf(test)!.level === 'quick') selected.set(test, []);
    }
    return selected;
  }

  /** If no test is known to use a file, it stands for the nearest directory that some test does use. */
  #suspectsFor(path: string): readonly string[] {
    const isUsed = (each: string): boolean => this.#reach.values().some((reached) => reached.has(each));
    if (isUsed(path) || /\/docs\/.*\.md$|(^|\/)(README\.md|LICENSE)$/.test(path)) return [path];
    const neighbors = directoriesAbove(path).map((directory) => below([`${directory}/`], this.#paths));
    return neighbors.find((files) => files.some(isUsed)) ?? this.#paths;
  }

  /** The program loads only the command that it runs. A test that imports a table of commands may load them all. */
  #reachedFrom(test: string): Map<string, string> {
    const reached = new Map([[test, test]]);
    const commands = new Set<string>();
    const openTables = new Set<string>();
    for (let size = 0; size < reached.size;) {
      size = reached.size;
      for (const from of reached.keys()) {
        const uses = this.#uses.get(from);
        for (const name of uses?.commands ?? []) commands.add(name);
        for (const { path, command } of uses?.files ?? []) {
          if (path.endsWith('-commands.ts') && (isTest(from) || openTables.has(from))) openTables.add(path);
          const isLoaded = command === undefined || commands.has(command) || openTables.has(from);
          if (isLoaded && !reached.has(path)) reached.set(path, from);
        }
      }
    }
    return reached;
  }
}

/** Product code uses neither tests nor the examples of the manual. */
function mayUse(from: string, to: string): boolean {
  return isTest(from) || !(isTest(to) || to.includes('/examples/'));
}

function chainTo(path: string, reached: ReadonlyMap<string, string>): string[] {
  const from = reached.get(path)!;
  return from === path ? [path] : [...chainTo(from, reached), path];
}

/** Nearest first. A whole workspace is left out, because a path to it is only the base of longer paths. */
function directoriesAbove(path: string): string[] {
  const parent = posix.dirname(path);
  return parent.includes('/') ? [parent, ...directoriesAbove(parent)] : [];
}

function below(directories: readonly string[], paths: readonly string[]): string[] {
  return [...new Set(directories)].flatMap((directory) => paths.filter((path) => path.startsWith(directory)));
}
