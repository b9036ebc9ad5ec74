import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HistoryFlags, Readings } from '../history/readings.ts';
import { readHistory } from '../history/sources/read-history.ts';

/** Reads the texts as the files `1.txt`, `2.txt` and so on. */
export async function read(texts: string | readonly (string | Buffer)[], flags: HistoryFlags = {}): Promise<Readings> {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-history-'));
  try {
    const from = [texts].flat().map((text, at) => {
      writeFileSync(join(directory, `${at + 1}.txt`), text);
      return join(directory, `${at + 1}.txt`);
    });
    return await readHistory({ ...flags, from });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export const elapsed = ({ times }: Readings): number[] => [...times].map((time) => time - times[0]!);

export const remarksOf = ({ remarks }: Readings): string => remarks.map(({ en }) => en).join(' ');

export function lagsOf({ series }: Readings): Record<string, number[]> {
  return Object.fromEntries(
    series.map(({ label, topic, partition, lags }) => [label ?? `${topic ?? '*'}-${partition ?? '*'}`, [...lags]]),
  );
}
