import { expect, test } from 'vitest';
import type { Clock } from '../ports/clock.ts';
import type { Connection } from '../ports/network.ts';
import { ServerConnection } from './server-connection.ts';

test('an idle timer that fires just before its deadline is not set again with a negative delay', () => {
  const timers: { delayMs: number; fire(): void }[] = [];
  let [nowMs, stepMs] = [0, 0];
  const clock = {
    monotonic: () => (nowMs += stepMs),
    setTimer: (delayMs: number, fire: () => void) => timers.push({ delayMs, fire }),
  } as unknown as Clock;
  const address = { host: '127.0.0.1', port: 9092 };
  const connection = { remote: address, local: address, start: () => {} } as unknown as Connection;
  const limits = { frameBytesMax: 1000, idleMsMax: 100, sendQueueBytesMax: 1000 };
  new ServerConnection(0, connection, clock, limits, () => expect.unreachable(), { onClose: () => {} });
  // Time passes between two readings of a real clock.
  [nowMs, stepMs] = [97, 2];
  timers[0]!.fire();
  expect(timers.map(({ delayMs }) => delayMs)).toEqual([100, 1]);
});
