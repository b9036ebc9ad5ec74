/** What one measurement step adds to the report. It is plain data, because the simulator runs in a worker. */
import type { LabFigures } from '../../../kit/lab.ts';
import type { DrainTimes } from '../verdicts.ts';

export interface Results extends Required<Pick<LabFigures, 'figures' | 'charts' | 'tables' | 'limits'>> {
  /** For the verdicts. Unlike a figure, a time here can be infinite. */
  readonly drains?: DrainTimes;
}

export function merged(...parts: readonly Partial<Results>[]): Results {
  return {
    figures: Object.assign({}, ...parts.map(({ figures }) => figures)),
    charts: Object.assign({}, ...parts.map(({ charts }) => charts)),
    tables: Object.assign({}, ...parts.map(({ tables }) => tables)),
    limits: [...new Set(parts.flatMap(({ limits }) => limits ?? []))],
    drains: parts.find(({ drains }) => drains !== undefined)?.drains,
  };
}
