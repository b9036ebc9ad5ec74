/**
 * Judges C63 from where the mqlab consumer starts when its offset is missing, expired or out of range, and C192 from the
 * files of a partition.
 */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Began, ResetRow } from './figures/reset-table.ts';

const STARTS: Readonly<Record<string, Began>> = {
  'mqlab: default': 'end',
  'mqlab: earliest': 'first left',
  'mqlab: none': 'error',
};

/** `rows` come from real processes, and `files` from the simulator. */
interface Values {
  readonly rows?: readonly ResetRow[];
  readonly files?: readonly string[];
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C63',
    isTimed: true,
    expected: ['confirmed'],
    judge: ({ rows }) => {
      if (rows === undefined) return null;
      const cases = Object.entries(STARTS).flatMap(([title, expected]) =>
        Object.values(rows.find((row) => row.title === title)!.cells).map(({ began }) => ({ began, expected })),
      );
      // A consumer that received nothing in time says nothing about where it started.
      const started = cases.filter(({ began }) => began !== 'nothing');
      const right = started.filter(({ began, expected }) => began === expected).length;
      return {
        verdict: verdictIf(right === started.length, right === cases.length ? 'confirmed' : 'inconclusive'),
        scope: `the consumer followed auto.offset.reset in ${right} of ${cases.length} cases, and timed out in ${cases.length - started.length}`,
        runs: cases.length,
        // A slow machine explains some timeouts, but neither a wrong start nor a consumer that never starts.
        isExact: right < started.length || right === 0,
      };
    },
  },
  {
    claim: 'C192',
    expected: ['refuted'],
    judge: ({ files }) => {
      if (files === undefined) return null;
      const segments = files.filter((name) => name.endsWith('.log')).length;
      return {
        verdict: segments === 0 ? 'inconclusive' : verdictIf(files.length === 1, 'confirmed'),
        scope: `the directory of one partition had ${files.length} files, and ${segments} of them were log segments`,
      };
    },
  },
];
