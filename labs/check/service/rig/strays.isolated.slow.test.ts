import { existsSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { NETWORK } from '../network.ts';
import { Processes } from './real/processes.ts';
import { Strays } from './strays.ts';
import { proxied } from './test/proxied.ts';

const SEND = `net.connect(process.argv[1], '127.0.0.1').on('error', () => {}).on('data', () => process.exit())
  .write(Buffer.from(process.argv[2], 'hex'))`;
const PROBE = 'GET /health HTTP/1.1\r\nHost: a\r\n\r\n';

/** Returns whether the check has taken the bytes for the service's. */
async function isNoticed(sender: 'service' | 'other', text: string, isVisible = true): Promise<boolean> {
  let isForwarded = false;
  const server = await NETWORK.listen((socket) =>
    socket
      .on('error', () => {})
      .once('data', () => {
        isForwarded = true;
        socket.end();
      }),
  );
  const processes = { service: new Processes('.'), other: new Processes('.') };
  for (const each of [server, ...Object.values(processes)]) onTestFinished(() => each.close());
  const { proxy, conversation } = await proxied(`http://127.0.0.1:${server.port}`);
  conversation.strays = new Strays({
    originOf: processes.service.originOf.bind(processes.service),
    isVisible: () => isVisible,
    hasId: () => false,
  });
  const hex = Buffer.from(text, 'latin1').toString('hex');
  expect(
    await processes[sender].run([process.execPath, '-e', SEND, String(proxy.port), hex], {}, 60_000),
  ).toMatchObject({ exitCode: 0 });
  return isForwarded || conversation.traits.protocols.size + conversation.traits.brokerDependencies.size > 0;
}

describe.skipIf(!existsSync('/proc/self/net/tcp'))('on the proxy of a dependency', () => {
  test.for([PROBE, '\x16\x03\x01\0\x04\x01\0\0\0', '\xfe'.repeat(40), 'AMQP\0\0\x09\x01'])(
    '%j counts only if the service sends it',
    async (text) => {
      expect([await isNoticed('other', text), await isNoticed('service', text)]).toEqual([false, true]);
    },
  );

  test("another process is served if it speaks a store's protocol, or if the service may be in a container", async () => {
    expect(await isNoticed('other', '*2\r\n$4\r\nINCR\r\n$1\r\na\r\n')).toBe(true);
    expect(await isNoticed('other', PROBE, false)).toBe(true);
  });
});
