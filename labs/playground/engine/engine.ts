/**
 * The engine that the page carries: ready-made in the installed package; in a checkout made when a source has changed, and kept.
 *
 * Where it cannot be made the page is written without it, and says less: a reason is told.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';

const TOP = fileURLToPath(new URL('../../../', import.meta.url));
/** Of the installed package. */
export const SHIPPED = 'labs/playground/engine/engine.pack';
const KEPT = join(TOP, 'node_modules/.cache/mqlab-engine');
const LOCK_MS_MAX = 60_000;
const LOOK_MS = 100;
/** Neither is in it: tests, and what runs made. */
const SKIPPED = new Set(['node_modules', 'test', 'out', 'sample', 'questions']);

export async function enginePack(onProblem: (problem: string) => void): Promise<Buffer | undefined> {
  const shipped = join(TOP, SHIPPED);
  if (existsSync(shipped)) return readFileSync(shipped);
  const kept = join(KEPT, `${sourcesHash()}.pack`);
  mkdirSync(KEPT, { recursive: true });
  const lock = `${kept}.lock`;
  // Who comes while another process makes it waits for that one.
  let isMaker = false;
  while (!existsSync(kept) && !(isMaker = isTaken(lock))) await sleep(LOOK_MS);
  try {
    if (existsSync(kept)) return readFileSync(kept);
    // By an address that is made here, so that the package does not get a bundler.
    const maker = pathToFileURL(join(TOP, 'labs/playground/engine/bundle.ts')).href;
    const { bundleEngine } = (await import(maker)) as typeof import('./bundle.ts');
    const pack = await bundleEngine();
    keep(kept, pack);
    return pack;
  } catch (error) {
    onProblem(`the page has no broker in it: ${error instanceof Error ? error.message : String(error)}`);
    return undefined;
  } finally {
    if (isMaker) rmSync(lock, { force: true });
  }
}

/** This process makes it now. A lock is left behind by who was killed. */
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

/** A reader sees a whole file or none; older ones go. */
function keep(kept: string, pack: Buffer): void {
  const temporary = join(KEPT, `${process.pid}.tmp`);
  writeFileSync(temporary, pack);
  renameSync(temporary, kept);
  for (const other of readdirSync(KEPT))
    if (other.endsWith('.pack') && other !== basename(kept)) rmSync(join(KEPT, other), { force: true });
}

/** Of names, sizes and times of change. */
function sourcesHash(): string {
  const hash = createHash('sha256').update(readFileSync(join(TOP, 'package-lock.json')));
  const visit = (folder: string): void => {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) {
        if (!SKIPPED.has(entry.name)) visit(path);
      } else if (/\.(ts|json)$/.test(entry.name) && !entry.name.endsWith('.test.ts')) {
        const { size, mtimeMs } = statSync(path);
        hash.update(`${path}\n${size}\n${mtimeMs}\n`);
      }
    }
  };
  for (const room of ['core', 'bench', 'labs', 'reports']) visit(join(TOP, room));
  return hash.digest('hex').slice(0, 16);
}
