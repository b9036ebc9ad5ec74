import { expect, test } from 'vitest';
import { Decoder } from '../stores/detect.ts';

const record = (type: number, size: number): Buffer =>
  Buffer.concat([Buffer.of(type, 3, 3, size >> 8, size & 255), Buffer.alloc(size, 22)]);
const [HELLO, CHANGE_CIPHER, DATA] = [record(22, 512), record(20, 1), record(23, 100)];

test.for([
  ['1.2', [HELLO, record(22, 37), CHANGE_CIPHER, record(22, 40)]],
  ['1.3', [HELLO, CHANGE_CIPHER, record(23, 69)]],
  ['1.3 without ChangeCipherSpec', [HELLO, record(23, 69)]],
] as const)('the handshake of TLS %s is not a request, whether or not data arrives with it', ([, handshake]) => {
  const whole = Buffer.concat([...handshake, DATA]);
  for (const chunks of [[...handshake, DATA], [whole], [whole.subarray(0, 300), whole.subarray(300)]]) {
    const decoder = new Decoder();
    const requests = chunks.flatMap((chunk) => decoder.fromClient(chunk));
    expect(requests.flatMap(({ role, bytes }) => (role === 'session' ? [] : [bytes]))).toEqual([DATA]);
    expect(Buffer.concat(requests.map(({ bytes }) => bytes))).toEqual(whole);
  }
});
