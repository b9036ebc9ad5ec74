import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { CAN_IMITATE, imitating } from '@mqlab/core/test/platform/imitation.ts';
import { expect, test } from 'vitest';

const SCRIPT = `
  import { once } from 'node:events';
  import { connect } from 'node:net';
  import { setTimeout as sleep } from 'node:timers/promises';
  const { openLocalTarget } = await import(${JSON.stringify(new URL('local-target.ts', import.meta.url).href)});
  const target = await openLocalTarget({ seed: 1 });
  target.pauseBroker();
  await sleep(300);
  const socket = connect(target.nodes[0].port, '127.0.0.1').on('error', () => {});
  socket.write(Buffer.from('0000000a0012000000000001ffff', 'hex')); // ApiVersions v0
  const response = once(socket, 'data').then(() => 'response');
  console.log(await Promise.race([response, sleep(500, 'no response')]));
  target.resumeBroker();
  console.log(await response);
  socket.destroy();
  await target.close();`;

test.runIf(CAN_IMITATE)('the local target pauses and resumes a broker without SIGSTOP', async () => {
  const env = { ...process.env, ...imitating('signals') };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', SCRIPT], { env });
  expect(stdout).toBe('no response\nresponse\n');
});
