// Tests the broker with franz-go. The checks are in go/.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { goBinaries } from '@mqlab/bench/common/toolchains/go.ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { disposeClean } from './data-folder.ts';
import { type ForeignBroker, skipped, startBroker } from './harness.ts';
import { runChecks } from './python.ts';

const checkCount = 12;
const source = fileURLToPath(new URL('go/', import.meta.url));
const built = await goBinaries(source);
const missing = 'missing' in built ? built.missing : undefined;

describe.skipIf(missing !== undefined && skipped('franz-go', missing))('franz-go', () => {
  let broker: ForeignBroker;

  beforeAll(async () => {
    broker = await startBroker({
      set: {
        'group.consumer.min.heartbeat.interval.ms': 100,
        'group.consumer.heartbeat.interval.ms': 200,
        'group.consumer.assignment.interval.ms': 0,
      },
    });
  });
  afterAll(() => disposeClean(broker, 'franz-go'));

  test('can produce, consume, use both group protocols, administer, run transactions and report errors', async () => {
    const program = join((built as { directory: string }).directory, 'foreign');
    const results = await runChecks(program, [broker.bootstrap]);
    expect(results.filter(({ error }) => error !== null)).toEqual([]);
    expect(results).toHaveLength(checkCount);
  });
});
