// Runs the Spring AMQP example of the study guide under the faults that its settings are for. `recorded.json` has more.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { skipped } from '../../../../../core/test/foreign/harness.ts';
import type { Launcher } from '../../harness/programs.ts';
import { type SharedRabbitmq, startSharedRabbitmq, whyNoRabbitmq } from '../../harness/rabbitmq.ts';
import { buildRabbitmqPrograms, checkProgram } from './check.ts';
import { RABBITMQ_CLIENTS } from './clients.ts';

const client = RABBITMQ_CLIENTS.find(({ language }) => language === 'spring')!;
const built = await buildRabbitmqPrograms('spring');
const missing = 'missing' in built ? built.missing : whyNoRabbitmq();

describe.skipIf(missing !== null && skipped('the Spring AMQP example', missing))(
  "the study guide's Spring AMQP example",
  () => {
    let server: SharedRabbitmq;
    let logs: string;

    beforeAll(async () => {
      logs = mkdtempSync(join(tmpdir(), 'mqlab-spring-amqp-'));
      server = await startSharedRabbitmq(2);
    });

    afterAll(async () => {
      await server?.stop();
      rmSync(logs, { recursive: true, force: true });
    });

    test.concurrent.for([
      ['the publisher reports a message that is nacked or returned', 'producer', ['nack', 'unroutable']],
      ['the listener dead-letters a poison message, and loses none', 'consumer', ['poison']],
    ] as const)('%s', async ([, role, kinds]) => {
      const setup = { client, role, launcher: built as Launcher, nextUrl: server.nextUrl, logs, limits: [] };
      const { verdict, violations, faults } = await checkProgram(setup, true, kinds);
      expect({ verdict, violations }).toEqual({ verdict: 'pass', violations: [] });
      expect(faults.tried).toBeGreaterThanOrEqual(kinds.length);
    });
  },
);
