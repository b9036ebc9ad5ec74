/** Repeats the recorded crashes on the installed servers. */

import { entryOf } from '@mqlab/bench/common/measure/recording.ts';
import { expect, test } from 'vitest';
import { recorder } from './record.ts';
import recording from './recorded.json' with { type: 'json' };
import type { Results } from './results.ts';

/** With `appendfsync everysec`, Redis postpones its write during a slow fsync, so that case depends on the disk. */
const repeatable = (results: Results): unknown =>
  Object.entries(results).filter(([name]) => !name.endsWith('.everysec'));

test.for(recorder.systems)(
  'on %s, each SIGKILL loses and duplicates as many jobs as in the recorded run',
  { timeout: 300_000 },
  async (system, { skip }) => {
    const attempt = await recorder.measure(system, () => {});
    if ('unavailable' in attempt) return skip(attempt.unavailable);
    expect(repeatable(attempt.result)).toEqual(repeatable(entryOf<Results>(recording, system).result));
  },
);
