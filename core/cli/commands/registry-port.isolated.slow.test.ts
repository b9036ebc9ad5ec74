import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startRegistry } from '../../registry/registry.ts';
import { startFixture } from '../../test/faults/fixture.ts';
import { portRange } from '../../test/port-range.ts';

test.each([
  ['broker', '--port', '0'],
  ['cluster', '--brokers', '1', '--control-port', '0', '--port', await portRange(1)],
])('a schema registered in the Schema Registry of mqlab %s survives a restart', async (...command) => {
  const data = mkdtempSync(join(tmpdir(), 'mqlab-registry-'));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  const start = () => startFixture(...command, '--data', data, '--registry-port', '0');
  await using first = await start();
  await fetch(`${first.registryUrl}/subjects/a/versions`, { method: 'POST', body: '{"schema":"\\"int\\""}' });
  // A cluster's nodes would hold their ports for a moment after a kill.
  first.child.kill(command[0] === 'broker' ? 'SIGKILL' : 'SIGTERM');
  await first.exited;
  await using second = await start();
  expect(await (await fetch(`${second.registryUrl}/schemas/ids/1/schema`)).text()).toBe('"int"');
});

test('the broker fails to start, and names the port, if --registry-port is in use', async () => {
  const other = await startRegistry();
  onTestFinished(() => other.stop());
  const { port } = new URL(other.url);
  await expect(startFixture('broker', '--temporary', '--registry-port', port)).rejects.toThrow(
    `Cannot serve the Schema Registry on port ${port}`,
  );
});
