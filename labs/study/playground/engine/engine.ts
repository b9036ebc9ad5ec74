/**
 * Provides the engine pack that the study page embeds. The installed package has a prebuilt pack. A checkout builds and
 * caches one whenever a source file has changed.
 *
 * If the build fails, the reason is reported and the page is written without the playground.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { messageOf } from '@mqlab/core/support/errors.ts';

const TOP = fileURLToPath(new URL('../../../../', import.meta.url));
/** The path in the installed package. */
export const SHIPPED = 'labs/study/playground/engine/engine.pack';
const KEPT = join(TOP, 'node_modules/.cache/mqlab-engine');
const LOCK_MS_MAX = 60_000;
const LOOK_MS = 100;
/** Directories that are not bundled. */
const SKIPPED = new Set(['node_modules', 'test', 'out', 'sample', 'recorded']);

export async function enginePack(onProblem: (problem: string) => void): Promise<Buffer | undefined> {
  const shipped = join(TOP, SHIPPED);
  if (existsSync(shipped)) return readFileSync(shipped);
  const kept = join(KEPT, `${sourcesHash()}.pack`);
  mkdirSync(KEPT, { recursive: true });
  const lock = `${kept}.lock`;
  // If another process is building the pack, wait for it.
  let isMaker = false;
  while (!existsSync(kept) && !(isMaker = isTaken(lock))) await sleep(LOOK_MS);
  try {
    if (existsSync(kept)) return readFileSync(kept);
    // The specifier is computed, so that rolldown is not bundled into the package.
    const maker = pathToFileURL(join(TOP, 'labs/study/playground/engine/bundle.ts')).href;
    const { bundleEngine } = (await import(maker)) as typeof import('./bundle.ts');
    const pack = await bundleEngine();
    keep(kept, pack);
    return pack;
  } catch (error) {
    onProblem(`Could not build the browser engine, so the page has no playground: ${messageOf(error)}`);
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
  const temporary = join(KEPT, `${process.pid}.tmp`);
  writeFileSync(temporary, pack);
  renameSync(temporary, kept);
  for (const other of readdirSync(KEPT))
    if (other.endsWith('.pack') && other !== basename(kept)) rmSync(join(KEPT, other), { force: true });
}

/** Hashes the names, sizes and modification times of the source files. */
function sourcesHash(): string {
  const hash = createHash('sha256').update(readFileSync(join(TOP, 'package-lock.json')));
  const visit = (folder: string): void => {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) {
        if (!SKIPPED.has(entry.name)) visit(path);
      } else if (/\.(tsx?|json|phrases\.md)$/.test(entry.name) && !entry.name.endsWith('.test.ts')) {
        const { size, mtimeMs } = statSync(path);
        hash.update(`${path}\n${size}\n${mtimeMs}\n`);
      }
    }
  };
  for (const name of ['core', 'bench', 'labs', 'reports']) visit(join(TOP, name));
  return hash.digest('hex').slice(0, 16);
}
