/** The plans that the search may generate for the user's parameters and records. */

import type { InputRecord } from '@mqlab/bench/common/records-file/input.ts';
import { HOT_KEY } from '../../kit/parameters/keys.ts';
import type { ParameterValues } from '../../kit/parameters/parameter.ts';
import { laneByHash } from './app/keyed-queues.ts';
import { workloadOf } from './parameters.ts';
import { flightText, KEYS_MAX, planKeys, RECORDS_MAX, type SearchSpace, WORKERS } from './plan.ts';

export function searchSpaceOf(all: readonly InputRecord[], given: ParameterValues = {}): SearchSpace {
  const { queues, 'queue-size': queueSize } = given as Partial<Record<string, number>>;
  const counts = queues === undefined ? WORKERS : [queues];
  const input = Object.keys(given).length === 0 ? all : sample(workloadOf(given, all).keys, counts, all);
  const keys = planKeys(input);
  return {
    input,
    fixed: {
      ...(queues === undefined ? {} : { workers: queues }),
      ...(queueSize === undefined ? {} : { queueRecordsMax: queueSize }),
      ...(flightText(input[0]!) === null ? { topic: 'events' } : {}),
    },
    apart: counts
      .map((workers) => ({ workers, key: keys.findIndex((key) => isApart(key, keys[0]!, workers)) }))
      .filter(({ key }) => key > 0),
  };
}

function isApart(a: string, b: string, queues: number): boolean {
  return laneByHash(a, queues) !== laneByHash(b, queues);
}

/** Records for a few keys of the workload. They include the hot key, and a key in another queue if there is one. */
function sample(keys: readonly string[], counts: readonly number[], input: readonly InputRecord[]): InputRecord[] {
  const first = keys.includes(HOT_KEY) ? HOT_KEY : keys[0]!;
  const second = keys.find((key) => counts.some((queues) => isApart(key, first, queues))) ?? first;
  return [...new Set([first, second, ...keys])].slice(0, KEYS_MAX).flatMap((key) => {
    const records = input.filter((record) => record.key === key).slice(0, RECORDS_MAX);
    return records.length > 0 ? records : { key, value: JSON.stringify({ key }) };
  });
}
