/** Builds a solution, with edits, in a temporary directory. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Language } from '../../exercises/catalog.ts';
import { Grader } from '../grade/grader.ts';
import type { Failure } from '../grade/run.ts';
import { sourcesOf } from '../sources.ts';
import { buildProgram } from '../toolchains.ts';

/** How the starter and each solution fail the next stage. A solution that merely crashes must not count. */
export const NEXT_FAILURES: readonly Failure['kind'][] = [
  'unexpected-error',
  'lost',
  'lost',
  'fsyncs',
  'disk-bytes',
  'duplicate',
  'wrong-partition',
  'lost',
  'overwritten',
];

/** The text to replace must occur in exactly one file. All its occurrences there are replaced. */
export type Edit = readonly [from: string, to: string];

export interface Attempt {
  /** The solution to start from. 0 is the starter. */
  readonly stage: number;
  readonly language?: Language;
  readonly edits?: readonly Edit[];
  readonly timeoutMs?: number;
  /** True by default, because other tests keep the cores busy. */
  readonly isSerial?: boolean;
}

export async function withGrader<T>(attempt: Attempt, use: (grader: Grader) => Promise<T>): Promise<T> {
  const { stage, language = 'node', edits = [], timeoutMs = 60_000, isSerial = true } = attempt;
  const sources = sourcesOf(stage, language);
  for (const [from, to] of edits) {
    const files = [...sources].filter(([, text]) => text.includes(from));
    if (files.length !== 1) throw new Error(`${files.length} files of stage ${stage} contain: ${from}`);
    sources.set(
      files[0]![0],
      files[0]![1].replaceAll(from, () => to),
    );
  }
  const top = mkdtempSync(join(tmpdir(), 'mqlab-course-test-'));
  const [directory, scratch] = [join(top, 'queue'), join(top, 'scratch')];
  let grader: Grader | undefined;
  try {
    for (const each of [directory, scratch]) mkdirSync(each);
    for (const [name, text] of sources) writeFileSync(join(directory, name), text);
    grader = new Grader(
      { directory, timeoutMs, ...(await buildProgram(language, directory, scratch, 'en')) },
      isSerial,
    );
    return await use(grader);
  } finally {
    await grader?.close();
    rmSync(top, { recursive: true, force: true });
  }
}
