/** Times the steps that every broker must perform, each alone and in a tight loop. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { crc32c } from '@mqlab/core/addons/crc32c.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { compress, decompressBorrowed } from '@mqlab/core/protocol/compression.ts';
import { percentile } from '@mqlab/core/support/statistics.ts';
import type { Payload } from '../../../common/workload/payload.ts';
import { withPrefaultedMemory } from '../../load/memory-reserve.ts';
import { measureTransfer } from '../../micro/transfer.ts';
import type { ToolWorkload } from './tool-workload.ts';

/** CPU seconds per GB. */
export type StepCosts = Readonly<
  Record<'checksum' | 'write' | 'encrypt' | 'decrypt' | 'sendfile' | 'sendByCopy' | 'receive', number>
>;

const PASSES = 3;
const PASS_BYTES = 128 * 2 ** 20;
const CHUNK_BYTES = 64 * 2 ** 10;
const FETCH_BYTES = 2 ** 20;
/** The cipher of TLS_AES_256_GCM_SHA384, which Java prefers. */
const CIPHER = 'aes-256-gcm';

export async function measureStepCosts(): Promise<StepCosts> {
  const chunk = randomBytes(CHUNK_BYTES);
  const [key, nonce] = [randomBytes(32), randomBytes(12)];
  const [cipher, decipher] = [createCipheriv(CIPHER, key, nonce), createDecipheriv(CIPHER, key, nonce)];
  const transfers = await measureTransfer({ pairs: PASSES, fileBytes: PASS_BYTES, sliceBytes: FETCH_BYTES }, () => {});
  return {
    checksum: costOf(CHUNK_BYTES, () => crc32c(chunk)),
    write: await withPrefaultedMemory(async () => appendCost(chunk)),
    encrypt: costOf(CHUNK_BYTES, () => cipher.update(chunk)),
    decrypt: costOf(CHUNK_BYTES, () => decipher.update(chunk)),
    sendfile: Math.min(...transfers.map(({ sendfile }) => sendfile.cpuSecondsPerGb)),
    sendByCopy: Math.min(...transfers.map(({ copy }) => copy.cpuSecondsPerGb)),
    receive: Math.min(...transfers.map(({ sendfile }) => sendfile.readerSecondsPerGb)),
  };
}

/** Returns the CPU seconds per GB of output. */
export function decompressionCost({ compression }: ToolWorkload, payload: Payload): number {
  if (compression === 'none') return 0;
  const plain = Buffer.from(new Uint8Array(payload.bytes).subarray(0, 4 * CHUNK_BYTES));
  const compressed = compress(compression, plain);
  return costOf(plain.length, () => decompressBorrowed(compression, compressed, plain.length));
}

function appendCost(chunk: Buffer): number {
  const directory = scratchDirectory('floor');
  const fd = openSync(join(directory, 'appended'), 'a');
  try {
    return costOf(chunk.length, () => writeSync(fd, chunk));
  } finally {
    closeSync(fd);
    removeScratch(directory);
  }
}

/** Uses the faster calls, which were not preempted and did not wait for the garbage collector or for new memory. */
function costOf(bytesPerCall: number, call: () => unknown): number {
  const ms = Array.from({ length: Math.ceil(PASS_BYTES / bytesPerCall) }, () => {
    const beganMs = performance.now();
    call();
    return performance.now() - beganMs;
  });
  return percentile(ms, 10) / 1000 / (bytesPerCall / 1e9);
}
