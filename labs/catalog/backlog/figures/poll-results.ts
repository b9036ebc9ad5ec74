/** The throughput of one consumer by max.poll.records, with light and with heavy work. */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { measured } from '../../../kit/figures.ts';
import type { Target } from '../../../kit/targets/target.ts';
import { measurePollSize, POLL_SIZES } from './poll-size.ts';
import type { Results } from './results.ts';

const LOADS = { light: { workMs: 0, records: 1000 }, heavy: { workMs: 8, records: 60 } } as const;

export async function pollResults(
  target: Target,
  input: readonly InputRecord[],
  loads: readonly (keyof typeof LOADS)[],
): Promise<Partial<Results>> {
  const { kind } = target;
  const source = kind === 'sim' ? 'simulated time and network' : 'real processes';
  const figures: Record<string, Figure> = {};
  for (const load of loads) {
    const rates: number[] = [];
    for (const maxPollRecords of POLL_SIZES) {
      const name = `poll-${load}-${maxPollRecords}`;
      const rate = await measurePollSize(target, { ...LOADS[load], maxPollRecords, input, name });
      rates.push(rate);
      figures[`${kind}-${name}`] = measured(rate, 'records/s', source);
    }
    figures[`${kind}-poll-${load}-gain`] = { value: rates.at(-1)! / rates.at(-2)!, unit: 'ratio', label: 'measured' };
  }
  const table: Table = {
    title: `Records per poll, with one consumer and a commit after each poll (${kind === 'sim' ? 'simulated time' : 'measured'})`,
    columns: ['max.poll.records', 'light processing', 'slow processing'].map((name) => ({ name, align: 'right' })),
    rows: POLL_SIZES.map((size) => [
      size,
      { figure: `${kind}-poll-light-${size}` },
      { figure: `${kind}-poll-heavy-${size}` },
    ]),
    note: `Light processing takes ${LOADS.light.workMs} ms per record, and slow processing ${LOADS.heavy.workMs} ms. The lab’s parameters do not apply to this table.`,
  };
  return { figures, tables: { [`${kind}-polls`]: table } };
}
