/**
 * Keeps the plots that echarts has drawn. Drawing takes a third of the time of a build, and every build draws the same
 * plots for the study guide.
 *
 * Invariant: the cache only affects speed. A file is used only by the code that wrote it, and a file that cannot be
 * read or written is ignored.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';

export const SHIPPED_PLOTS = join(import.meta.dirname, 'plots.json');
const PLOTS_MAX = 500;
/** What the drawing depends on outside this directory. The manifest has the exact version of echarts. */
const OTHER_SOURCES = ['../format.ts', '../escape.ts', '../package.json'];

const plots = new BoundedMap<string, string>(PLOTS_MAX);
let drawnCount = 0;

export function cachedPlot(key: string, draw: () => string): string {
  if (!plots.has(key)) drawnCount++;
  return plots.cached(key, draw);
}

/**
 * Runs `build` with the plots that earlier processes saved in `file`, and saves the new ones. The installed package
 * saves nothing, and has the study guide's plots in `SHIPPED_PLOTS`.
 */
export function withSavedPlots<Result>(file: string, build: () => Result): Result {
  const version = codeVersion();
  load(version === null ? SHIPPED_PLOTS : file, version);
  const drawnBefore = drawnCount;
  const result = build();
  if (version !== null && drawnCount > drawnBefore) savePlots(file, version);
  return result;
}

/** Returns null in the installed package, which has no sources. */
function codeVersion(): string | null {
  try {
    const hash = createHash('sha256').update(process.version);
    for (const name of [...OTHER_SOURCES, ...readdirSync(import.meta.dirname).sort()])
      hash.update(readFileSync(join(import.meta.dirname, name)));
    return hash.digest('hex');
  } catch {
    return null;
  }
}

function load(file: string, version: string | null): void {
  try {
    const saved = JSON.parse(readFileSync(file, 'utf8')) as { version: string | null; plots: [string, string][] };
    if (saved.version === version) for (const [key, svg] of saved.plots) plots.set(key, svg);
  } catch {
    // The file is missing or corrupt, so the plots are drawn again.
  }
}

/** Replaces the file atomically, because builds can run at the same time. */
export function savePlots(file: string, version: string | null): void {
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(temporary, JSON.stringify({ version, plots: [...plots] }));
    renameSync(temporary, file);
  } catch {
    // The directory is not writable.
  }
}
