import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { type TestContext, test } from 'vitest';
import { checkService } from '../check-service.ts';
import { directoryFor } from '../test/checks.ts';

async function underZombie(context: TestContext, behavior: string) {
  return checkService({
    command: [process.execPath, join(import.meta.dirname, '../test/standby.ts'), behavior],
    cwd: directoryFor(context),
    topic: 'orders',
    sqlite: 'shop.db',
    env: { URL: '{http}', LOCK_PORT: String((await freePorts(1))[0]) },
    faults: ['zombie'],
    stuckTimeout: 8,
  });
}

test.concurrent('a dead letter is excused if the paused instance holds a lock on SQLite', async (context) => {
  const { verdict, deadLetters } = await underZombie(context, 'call-in-transaction');
  context.expect([verdict, deadLetters > 0]).toEqual(['pass', true]);
});

test.concurrent('a dead letter is a loss if the paused instance holds no lock on SQLite', async (context) => {
  const { verdict, violations } = await underZombie(context, 'rejects-rival');
  context.expect({ verdict, violations }).toMatchObject({ verdict: 'fail', violations: [{ kind: 'lost' }] });
});
