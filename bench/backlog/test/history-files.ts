import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { omissionsOfReadings } from '../history/coverage.ts';
import type { HistoryFlags, Readings } from '../history/readings.ts';
import { readHistory } from '../history/sources/read-history.ts';
import { noteText } from '../output/facts.ts';
import { en } from '../output/words.en.ts';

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

/** The remarks, and then the omissions. */
export function remarksOf(readings: Readings): string {
  const omissions = omissionsOfReadings(readings).map((note) => noteText(note, en));
  return [...readings.remarks.map((each) => each.en), ...omissions].join(' ');
}

export function lagsOf({ series }: Readings): Record<string, number[]> {
  return Object.fromEntries(
    series.map(({ label, topic, partition, lags }) => [label ?? `${topic ?? '*'}-${partition ?? '*'}`, [...lags]]),
  );
}
