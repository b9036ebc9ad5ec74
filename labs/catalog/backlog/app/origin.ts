/**
 * A record's origin is its partition and offset in the source topic.
 *
 * A forwarded record carries it in two headers, so all its copies have the same origin.
 */
import type { PolledRecord } from '../../../kit/drivers/driver.ts';

interface Origin {
  readonly partition: number;
  readonly offset: number;
}

const PARTITION = 'source-partition';
const OFFSET = 'source-offset';

export function originHeaders(record: PolledRecord): Record<string, string> {
  return { [PARTITION]: String(record.partition), [OFFSET]: String(record.offset) };
}

export function originOf(record: PolledRecord): Origin {
  const { headers } = record;
  if (headers?.[PARTITION] === undefined) return { partition: record.partition, offset: record.offset };
  return { partition: Number(headers[PARTITION]), offset: Number(headers[OFFSET]) };
}
