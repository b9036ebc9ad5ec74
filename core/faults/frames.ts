/** Conversions between a frame as it is received (one buffer, no size field) and as it is sent. */
import { FileSlice } from '../ports/files.ts';
import { type Connection, type Part, relay } from '../ports/network.ts';

const SIZE_BYTES = 4;

/** A proxy stops reading from one side while more than this is queued for the other. */
export const QUEUED_BYTES_MAX = 1024 * 1024;

/** Copies parts into one buffer. It reads file slices. */
export function joinParts(parts: readonly Part[]): Buffer {
  return Buffer.concat(parts.map((part) => (part instanceof FileSlice ? read(part) : part)));
}

/** Copies an encoded frame into one buffer, without the size field. */
export function joinFrame(parts: readonly Part[]): Buffer {
  return joinParts(parts).subarray(SIZE_BYTES);
}

function read({ file, position, length }: FileSlice): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  if (file.readInto(bytes, position) < length) throw new Error(`${file.path} ends before byte ${position + length}`);
  return bytes;
}

/** Sends the size field of a frame and its first bytes, which are valid only during the call. */
export function relayFrame(to: Connection, start: Buffer, frameBytes = start.length): void {
  // A view of a received chunk is usually still preceded by its size field. One write then sends both.
  if (start.byteOffset >= SIZE_BYTES) {
    const sized = Buffer.from(start.buffer, start.byteOffset - SIZE_BYTES, start.length + SIZE_BYTES);
    if (sized.readInt32BE(0) === frameBytes) return relay(to, sized);
  }
  const size = Buffer.allocUnsafe(SIZE_BYTES);
  size.writeInt32BE(frameBytes);
  relay(to, size);
  relay(to, start);
}
