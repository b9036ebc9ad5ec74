/** Computes the ratio of the busiest hour of the day to the average hour, from timestamps in the records. */
import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';

/** Fewer timestamped records give no meaningful result. */
const RECORDS_MIN = 500;
const DATED = /\d{4}[-/]\d{2}[-/]\d{2}[ T](\d{2}):\d{2}/;

/** Returns null if too few records have a time of day. */
export function peakHourFactor(records: readonly Pick<InputRecord, 'value'>[]): number | null {
  const hours = new Array<number>(24).fill(0);
  let dated = 0;
  for (const { value } of records) {
    const hour = Number(DATED.exec(value)?.[1] ?? Number.NaN);
    if (!(hour >= 0 && hour < 24)) continue;
    hours[hour]!++;
    dated++;
  }
  return dated < RECORDS_MIN ? null : Math.max(...hours) / (dated / hours.length);
}
