/**
 * Compares this checkout with another revision. `bench guard`, `bench goals --against` and the scripts in `hot-path/`
 * all get the other broker from here.
 *
 * The revision is checked out into a temporary git worktree. Its `node_modules` links to the packages installed here,
 * except for `@mqlab`, which links to the worktree's workspaces.
 *
 * Invariant: the worktree is removed afterwards, also on Ctrl-C, and this checkout is not changed.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { interleaved, type Pair } from '../../common/measure/rounds.ts';
import type { System } from '../compare/session.ts';
import { mqlabPeer } from '../peers/mqlab/mqlab.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const WORKSPACES = ['core', 'reports', 'bench', 'labs'] as const;

interface Revision {
  readonly commit: string;
  readonly directory: string;
  remove(): void;
}

/** The broker of one checkout. */
export interface Build extends System {
  readonly directory: string;
  readonly otherLauncher: string;
}

function buildAt(name: string, directory: string): Build {
  const launcher = join(directory, 'core/cli/mqlab.js');
  const peer = mqlabPeer({ name, title: `mqlab at ${name}`, version: name, launcher });
  return { peer, version: name, directory, otherLauncher: launcher };
}

/** @param against A branch, tag or commit, or the directory of a checkout that has its packages installed. */
export async function withRevision<T>(against: string, use: (build: Build) => Promise<T>): Promise<T> {
  const commit = resolveRevision(against);
  if (commit === null) {
    if (existsSync(join(against, 'core/cli/mqlab.js'))) return use(buildAt('other', resolve(against)));
    throw new Error(`${against} is not a branch, tag or commit of this repository, or the directory of a checkout`);
  }
  const revision = checkOut(commit);
  try {
    return await use(buildAt(commit.slice(0, 7), revision.directory));
  } finally {
    revision.remove();
  }
}

/** Takes one sample from a build. */
type Sampler<Result> = (pair: number) => Promise<Result>;

export interface RevisionComparison<Result> {
  /** As for `withRevision`. Default: this checkout, which shows the noise of the machine. */
  readonly against?: string | undefined;
  readonly pairs: number;
  readonly warmupRounds: number;
  /** Prepares a build. Functions passed to `onClose` run at the end, also after an error. */
  open(build: Build, onClose: (close: () => Promise<void>) => void): Promise<Sampler<Result>>;
}

/** Measures both builds in interleaved pairs. In each pair, `a` is the other revision and `b` is this checkout. */
export function compareWithRevision<Result>(options: RevisionComparison<Result>): Promise<Pair<Result>[]> {
  return withRevision(options.against ?? ROOT, async (other) => {
    const closers: (() => Promise<void>)[] = [];
    const open = (build: Build) => options.open(build, (close) => closers.push(close));
    try {
      const here = await open(buildAt('HEAD', ROOT));
      return await interleaved(options.pairs, await open(other), here, options.warmupRounds);
    } finally {
      for (const close of closers) await close();
    }
  });
}

function git(...args: readonly string[]): { readonly ok: boolean; readonly output: string } {
  const { status, stdout, stderr, error } = spawnSync('git', ['-C', ROOT, ...args], { encoding: 'utf8' });
  return { ok: status === 0, output: status === 0 ? stdout.trim() : `${error?.message ?? ''}${stderr ?? ''}`.trim() };
}

/** Returns the commit hash, or null if the name is not a revision. */
export function resolveRevision(name: string): string | null {
  const { ok, output } = git('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`);
  return ok ? output : null;
}

export function checkOut(commit: string): Revision {
  const parent = scratchDirectory('guard');
  const directory = join(parent, 'tree');
  const { ok, output } = git('worktree', 'add', '--detach', directory, commit);
  const remove = (): void => {
    process.off('exit', remove);
    git('worktree', 'remove', '--force', directory);
    removeScratch(parent);
  };
  // An interrupted run must not leave a stale worktree in the repository.
  process.prependOnceListener('exit', remove);
  if (!ok) {
    process.off('exit', remove);
    removeScratch(parent);
    throw new Error(`git worktree add ${commit}: ${output}`);
  }
  try {
    linkPackages(directory);
  } catch (error) {
    remove();
    throw error;
  }
  return { commit, directory, remove };
}

function linkPackages(directory: string): void {
  const from = join(ROOT, 'node_modules');
  const into = join(directory, 'node_modules');
  if (!existsSync(from)) throw new Error('This checkout has no node_modules. Run npm ci first.');
  mkdirSync(join(into, '@mqlab'), { recursive: true });
  for (const entry of readdirSync(from)) if (entry !== '@mqlab') symlinkSync(join(from, entry), join(into, entry));
  for (const name of WORKSPACES)
    if (existsSync(join(directory, name))) symlinkSync(join(directory, name), join(into, '@mqlab', name));
  // Link the packages that are installed only for one workspace.
  for (const name of WORKSPACES) {
    const own = join(ROOT, name, 'node_modules');
    if (!existsSync(own) || !existsSync(join(directory, name))) continue;
    const linked = join(directory, name, 'node_modules');
    mkdirSync(linked);
    // In a shared cache, the two brokers would delete each other's start image on every start.
    for (const entry of readdirSync(own)) if (entry !== '.cache') symlinkSync(join(own, entry), join(linked, entry));
  }
}
