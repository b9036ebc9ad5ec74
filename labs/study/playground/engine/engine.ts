/**
 * Provides the engine pack that the study page embeds, and the editor's script. The installed package has them prebuilt.
 * A checkout builds and caches them whenever a source file has changed.
 *
 * If a build fails, the reason is reported and the page is written without that part.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { messageOf } from '@mqlab/core/support/errors.ts';

const TOP = fileURLToPath(new URL('../../../../', import.meta.url));
/** The paths in the installed package, by the function of `bundle.ts` that builds them. */
export const SHIPPED = {
  bundleEngine: 'labs/study/playground/engine/engine.pack',
  bundleEditor: 'labs/study/playground/engine/editor.pack',
} as const;
const KEPT = join(TOP, 'node_modules/.cache/mqlab-engine');
const LOCK_MS_MAX = 60_000;
const LOOK_MS = 100;
/** Directories that are not bundled. */
const SKIPPED = new Set(['node_modules', 'test', 'out', 'sample', 'recorded']);

let sources: string | undefined;

type OnProblem = (problem: string) => void;

export const enginePack = (onProblem: OnProblem): Promise<Buffer | undefined> => built('bundleEngine', onProblem);
export const editorScript = (onProblem: OnProblem): Promise<Buffer | undefined> => built('bundleEditor', onProblem);

async function built(bundler: keyof typeof SHIPPED, onProblem: OnProblem): Promise<Buffer | undefined> {
  const shipped = join(TOP, SHIPPED[bundler]);
  if (existsSync(shipped)) return readFileSync(shipped);
  const kept = join(KEPT, `${(sources ??= sourcesHash())}.${basename(shipped)}`);
  mkdirSync(KEPT, { recursive: true });
  const lock = `${kept}.lock`;
  // If another process is building it, wait for that.
  let isMaker = false;
  while (!existsSync(kept) && !(isMaker = isTaken(lock))) await sleep(LOOK_MS);
  try {
    if (existsSync(kept)) return readFileSync(kept);
    // The specifier is computed, so that rolldown is not bundled into the package.
    const maker = pathToFileURL(join(TOP, 'labs/study/playground/engine/bundle.ts')).href;
    const pack = await ((await import(maker)) as typeof import('./bundle.ts'))[bundler]();
    keep(kept, pack);
    return pack;
  } catch (error) {
    onProblem(`Could not build ${basename(shipped)}, so the page cannot run labs: ${messageOf(error)}`);
    return undefined;
  } finally {
    if (isMaker) rmSync(lock, { force: true });
  }
}

/** Tries to acquire the lock. A stale lock of a killed process is removed. */
function isTaken(lock: string): boolean {
  try {
    const held = statSync(lock, { throwIfNoEntry: false });
    if (held !== undefined && Date.now() - held.mtimeMs > LOCK_MS_MAX) rmSync(lock, { force: true });
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch {
    return false;
  }
}

/** Writes the pack atomically and deletes older packs. */
function keep(kept: string, pack: Buffer): void {
  const temporary = join(KEPT, `${process.pid}.${basename(kept)}.tmp`);
  writeFileSync(temporary, pack);
  renameSync(temporary, kept);
  for (const other of readdirSync(KEPT))
    if (other.endsWith('.pack') && !other.startsWith(sources!)) rmSync(join(KEPT, other), { force: true });
}

/** Hashes the names, sizes and modification times of the source files. */
function sourcesHash(): string {
  const hash = createHash('sha256').update(readFileSync(join(TOP, 'package-lock.json')));
  const visit = (folder: string): void => {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) {
        if (!SKIPPED.has(entry.name)) visit(path);
      } else if (/\.(tsx?|css|json|phrases\.md)$/.test(entry.name) && !entry.name.endsWith('.test.ts')) {
        const { size, mtimeMs } = statSync(path);
        hash.update(`${path}\n${size}\n${mtimeMs}\n`);
      }
    }
  };
  for (const name of ['core', 'bench', 'labs', 'reports']) visit(join(TOP, name));
  return hash.digest('hex').slice(0, 16);
}
