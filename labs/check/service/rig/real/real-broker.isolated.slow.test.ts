// A loopback listener stands for the developer's broker.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkService } from '../../check-service.ts';
import { optionsFor, SERVICE } from '../../test/checks.ts';
import { mockServer } from '../../test/mock-server.ts';

/** Connects to the URL in JOBS, and leaves a file if it has tried. */
const CONNECT = `const { hostname, port } = new URL(process.env.JOBS);
require('node:fs').writeFileSync(process.env.TRIED ?? 'service', '');
require('node:net').connect(Number(port), hostname).on('error', () => {}).unref();`;

test('with listed effects, neither the service nor --reset reaches a broker in .env', async (context) => {
  const { seen, port } = await mockServer(context);
  const node = `"${process.execPath}" --env-file=.env -r ./connect.cjs`;
  const options = optionsFor(context, 'http idempotent', {
    command: `exec ${node} "${SERVICE}" http idempotent`,
    reset: `TRIED=reset ${node} -e "setTimeout(() => {}, 50)"`,
    faults: 'duplicate',
  });
  const files = {
    'compose.yaml': `services: { log: { image: apache/kafka, ports: ['${port}:9092'] } }`,
    '.env': `EVENTS=127.0.0.1:${port}\nJOBS=amqp://app:hunter2@127.0.0.1:${port}`,
    'connect.cjs': CONNECT,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(options.cwd!, name), text);
  const result = await checkService(options);
  expect({ verdict: result.verdict, ...seen }).toEqual({ verdict: 'pass', connections: 0, bytes: 0 });
  expect(['service', 'reset'].map((name) => existsSync(join(options.cwd!, name)))).toEqual([true, true]);
  expect(JSON.stringify(result)).toMatch(/^(?!.*hunter2).*An address of Kafka in EVENTS \(\.env\)/s);
});

test('a dependency that only its protocol shows to be a broker gets no request', async (context) => {
  const { seen, port } = await mockServer(context);
  const options = optionsFor(context, 'http', { dependencies: { EVENTS: `127.0.0.1:${port}` } });
  await expect(checkService(options)).rejects.toThrow('--dependency EVENTS is an address of Kafka');
  expect(seen.bytes).toBe(0);
});
