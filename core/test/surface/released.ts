/**
 * The list of the exports that releases have promised. A line of `released.txt` has an import path without `@mqlab/`,
 * and then its names. A name that is only a type starts with `type:`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Exports } from './surface.ts';

const LIST = new URL('released.txt', import.meta.url);
const TYPE = 'type:';

export function readReleased(): Map<string, Exports> {
  const lines = readFileSync(LIST, 'utf8').trim().split('\n');
  return new Map(
    lines.map((line) => {
      const [path, ...names] = line.split(' ');
      return [path!, new Map(names.map((name) => [name.replace(TYPE, ''), name.startsWith(TYPE) ? 'type' : 'value']))];
    }),
  );
}

export function writeReleased(modules: ReadonlyMap<string, Exports>): void {
  const lines = [...modules].map(([path, names]) =>
    [path, ...[...names].map(([name, kind]) => (kind === 'type' ? TYPE + name : name)).sort()].join(' '),
  );
  writeFileSync(LIST, `${lines.sort().join('\n')}\n`);
}
