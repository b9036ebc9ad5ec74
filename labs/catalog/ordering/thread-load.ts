/** The part of the user's workload that is measured on real threads. It must finish in seconds. */
import type { LoadedEnvironment } from '../../kit/environment.ts';
import { keysOf as generatedKeys } from '../../kit/parameters/keys.ts';
import { withDefaults } from '../../kit/parameters/parameter.ts';
import { PARAMETERS } from './parameters.ts';
import { type KeySpread, keysOf, LANES, type WorkKind } from './throughput.ts';

export const HASH_ROUNDS = 300;
const THREADS_MAX = 16;
const WAIT_MS_MAX = 10;
const RECORDS_MAX: Readonly<Record<WorkKind, number>> = { compute: 128, wait: 80 };

export interface ThreadLoad {
  readonly queues: number;
  /** The queue counts to compare, from 1 to `queues`. */
  readonly counts: readonly number[];
  readonly queueSize: number;
  readonly handlerMs: number;
  readonly records: Readonly<Record<WorkKind, number>>;
  readonly keysOf: (spread: KeySpread, count: number) => string[];
  /** The distribution that the user's workload has. */
  readonly own: KeySpread;
  readonly legends: Readonly<Record<KeySpread, string>>;
  /** Why it cannot be measured, or null. */
  readonly obstacle: string | null;
}

export function threadLoadOf({ parameters = {}, input }: LoadedEnvironment): ThreadLoad {
  const values = withDefaults(PARAMETERS, parameters);
  const { queues, keys, records, 'handler-time': handlerMs } = values;
  const hasHotKey = 'hot-key' in parameters;
  const hotShare = hasHotKey ? values['hot-key'] : 0.5;
  const inputKeys = input.map(({ key }) => key);
  return {
    queues,
    counts: [...LANES.filter((count) => count < queues), queues],
    queueSize: values['queue-size'],
    handlerMs,
    records: { compute: Math.min(records, RECORDS_MAX.compute), wait: Math.min(records, RECORDS_MAX.wait) },
    keysOf: (spread, count) => {
      if (spread === 'hot' && (hasHotKey || keys !== undefined)) return generatedKeys(count, input, { keys, hotShare });
      if (spread === 'even' && keys !== undefined) return generatedKeys(count, input, { keys });
      return keysOf(spread, count, inputKeys);
    },
    own: hasHotKey ? 'hot' : keys === undefined ? 'input' : 'even',
    legends: {
      even: keys === undefined ? 'uniform keys' : `uniform keys (${keys})`,
      input: 'input keys',
      hot: hasHotKey
        ? `an added key has ${Number((100 * hotShare).toFixed(4))}% of the records`
        : 'one key has half of the records',
    },
    obstacle:
      queues > THREADS_MAX || handlerMs > WAIT_MS_MAX
        ? `Throughput on real threads was skipped: this report measures up to ${THREADS_MAX} queues and ${WAIT_MS_MAX} ms per record. A sweep with --target local allows more.`
        : null,
  };
}
