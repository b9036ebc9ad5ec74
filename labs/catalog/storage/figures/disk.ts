/**
 * Measures this disk: sequential and random writes with and without fsync, and sequential and random reads, cached and
 * cold.
 *
 * It uses one file of random bytes in the temporary directory. Cold reads follow a posix_fadvise call that evicts the
 * file from the page cache. Only timing shows whether that worked, so cold reads count only if they are slower.
 */

import { randomFillSync } from 'node:crypto';
import { closeSync, fdatasyncSync, openSync, readSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { medianFigure } from '@mqlab/bench/common/measure/median-figure.ts';
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { posix } from '@mqlab/core/ports/real/posix.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';

const FILE_BYTES = 64 * 1024 * 1024;
const LARGE = 1024 * 1024;
const SMALL = 4096;
const RANDOM_OPERATIONS = 2000;
const FLUSHED_OPERATIONS = 60;
const ROUNDS = { quick: 3, full: 9 } as const;

export interface DiskFigures {
  readonly figures: Record<string, Figure>;
  readonly limits: readonly string[];
  readonly isColdKnown: boolean;
}

export function measureDisk(folder: string, profile: 'quick' | 'full'): DiskFigures {
  const path = join(folder, 'disk.bin');
  const block = Buffer.allocUnsafe(LARGE);
  randomFillSync(block);
  const samples: Record<string, number[]> = {};
  const take = (name: string, bytes: number, work: () => void): void => {
    const began = performance.now();
    work();
    (samples[name] ??= []).push((bytes / (performance.now() - began)) * 1000);
  };
  let seed = 1;
  const anywhere = (): number => {
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
    return (seed % (FILE_BYTES / SMALL)) * SMALL;
  };
  const fd = openSync(path, 'w+');
  const noEviction = platformLacks('fadvise');
  const drop = (): void => posix()?.evict?.(fd, 0, 0);
  const writeAll = (): void => {
    for (let at = 0; at < FILE_BYTES; at += LARGE) writeSync(fd, block, 0, LARGE, at);
  };
  const readAll = (): void => {
    for (let at = 0; at < FILE_BYTES; at += LARGE) readSync(fd, block, 0, LARGE, at);
  };
  const readRandom = (count: number): void => {
    for (let n = 0; n < count; n++) readSync(fd, block, 0, SMALL, anywhere());
  };
  const random = RANDOM_OPERATIONS * SMALL;
  try {
    for (let round = 0; round < ROUNDS[profile]; round++) {
      take('write.seq.cache', FILE_BYTES, writeAll);
      fdatasyncSync(fd);
      take('write.random.cache', random, () => {
        for (let n = 0; n < RANDOM_OPERATIONS; n++) writeSync(fd, block, 0, SMALL, anywhere());
      });
      fdatasyncSync(fd);
      take('write.seq.device', FILE_BYTES, () => {
        writeAll();
        fdatasyncSync(fd);
      });
      take('write.random.device', random, () => {
        for (let n = 0; n < RANDOM_OPERATIONS; n++) writeSync(fd, block, 0, SMALL, anywhere());
        fdatasyncSync(fd);
      });
      take('write.random.each', FLUSHED_OPERATIONS * SMALL, () => {
        for (let n = 0; n < FLUSHED_OPERATIONS; n++) {
          writeSync(fd, block, 0, SMALL, anywhere());
          fdatasyncSync(fd);
        }
      });
      take('read.seq.hot', FILE_BYTES, readAll);
      take('read.random.hot', random, () => readRandom(RANDOM_OPERATIONS));
      if (noEviction !== null) continue;
      drop();
      take('read.seq.cold', FILE_BYTES, readAll);
      drop();
      take('read.random.cold', (RANDOM_OPERATIONS / 4) * SMALL, () => readRandom(RANDOM_OPERATIONS / 4));
    }
  } finally {
    closeSync(fd);
  }
  const of = (name: string): number => median(samples[name]!);
  const isColdKnown =
    noEviction === null &&
    of('read.seq.cold') < of('read.seq.hot') * 0.8 &&
    of('read.random.cold') < of('read.random.hot') * 0.5;
  const source = `a file of ${FILE_BYTES / 2 ** 20} MiB, in sequential blocks of ${LARGE / 2 ** 20} MiB or random blocks of ${SMALL} bytes; file system type ${statfsSync(folder).type.toString(16)}`;
  const figures: Record<string, Figure> = {};
  for (const [name, each] of Object.entries(samples)) figures[`disk.${name}`] = medianFigure(each, 'bytes/s', source);
  const ratio = (above: string, below: string, what: string): Figure => ({
    value: of(above) / of(below),
    unit: 'ratio',
    label: 'derived',
    source: what,
  });
  figures['disk.ratio.cache'] = ratio(
    'write.seq.cache',
    'write.random.cache',
    'sequential relative to random, to the page cache',
  );
  figures['disk.ratio.device'] = ratio(
    'write.seq.device',
    'write.random.device',
    'sequential relative to random, with one fsync at the end',
  );
  figures['disk.ratio.each'] = ratio(
    'write.seq.device',
    'write.random.each',
    'sequential with one fsync, relative to random with an fsync per write',
  );
  if (noEviction !== null) return { figures, isColdKnown, limits: [`Cold reads were skipped: ${noEviction}.`] };
  figures['disk.ratio.read'] = ratio('read.seq.cold', 'read.random.cold', 'sequential relative to random, cold');
  figures['disk.ratio.cold'] = ratio('read.seq.hot', 'read.seq.cold', 'cached relative to cold, sequential');
  return {
    figures,
    isColdKnown,
    limits: isColdKnown
      ? []
      : [
          'Reads were no slower after evicting the file from the page cache. This machine cannot measure cold reads without more privileges, so ignore the cold results.',
        ],
  };
}
