// A check without isolation. The service has an address in its code, where the gate cannot see it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { platformLacks } from '@mqlab/core/ports/real/platform.ts';
import { beforeEach, expect, type TestContext, test } from 'vitest';
import { capture } from '../capture/capture.ts';
import { checkService } from '../check-service.ts';
import type { ServiceCheck } from '../options.ts';
import { optionsFor, SERVICE } from '../test/checks.ts';
import { mockServer } from '../test/mock-server.ts';

beforeEach(({ skip }) => skip(platformLacks('proc') !== null, platformLacks('proc') ?? ''));

async function serviceWith(context: TestContext, dotenv: string) {
  const mock = await mockServer(context);
  const command = [process.execPath, '-r', './connect.cjs', SERVICE, 'http', 'idempotent'];
  const options = optionsFor(context, 'http', { command, isolate: false, faults: 'duplicate,kill-after' });
  writeFileSync(join(options.cwd!, 'connect.cjs'), `require('net').connect(${mock.port}, '127.0.0.1');`);
  writeFileSync(join(options.cwd!, '.env'), dotenv.replace('#', `${mock.port}`));
  return { ...mock, options };
}

test.for<[string, string, ServiceCheck]>([
  ['SMTP_HOST=localhost\nSMTP_PORT=#', 'the mail server of SMTP_PORT', {}],
  ['KAFKA_BROKERS=localhost:#', 'the address of KAFKA_BROKERS', { topic: undefined }],
  ['URL=http://localhost:#/pay', 'the address of URL', {}],
])('the first connection to the original of %j stops the check', async ([dotenv, title, more], context) => {
  const { options, seen, address } = await serviceWith(context, dotenv);
  const message = await checkService({ ...options, ...more }).catch((error) => error.message);
  expect(message).toContain(`connected to ${address}, which is ${title} in .env`);
  expect(message).toContain(`\nData: ${address} is not guarded`);
  expect(message).not.toContain('--ignore');
  expect(seen.connections).toBe(1);
});

test("a connection to a dependency's own server ends the check as inconclusive, unless --ignore accepts it", async (context) => {
  const { options, address } = await serviceWith(context, '');
  const declared = { ...options, dependencies: { DB: address } };
  const result = await checkService(declared);
  const existingData = { stores: [], unguarded: [expect.stringMatching(/^DB is not guarded.*without the proxy/)] };
  expect(result).toMatchObject({ verdict: 'inconclusive', starts: 1, faults: { tried: 0 }, existingData });
  expect(JSON.stringify(result)).not.toContain('--ignore');
  expect(await checkService({ ...declared, faults: 'duplicate', ignore: address })).toMatchObject({
    verdict: 'pass',
    existingData,
  });
});

test('a --capture command is stopped at its first connection to a replaced broker', async (context) => {
  const { options, address } = await serviceWith(context, 'KAFKA_BROKERS=localhost:#');
  const captured = capture(`"${process.execPath}" connect.cjs; exit`, {
    ...options,
    command: [process.execPath, SERVICE, 'http'],
  });
  await expect(captured).rejects.toThrow(`The --capture command connected to ${address}`);
});
