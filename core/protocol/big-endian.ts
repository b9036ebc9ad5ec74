/**
 * Big-endian integer access that V8 can inline. Buffer's own methods have checks that are several calls deep, and a
 * request needs about sixty of them.
 *
 * Invariant: an out-of-range position or value is delegated to Buffer's method, so the errors are the same.
 */
const TWO_TO_32 = 0x1_0000_0000;

export function readInt16(buffer: Buffer, at: number): number {
  if (at < 0 || at + 2 > buffer.length) return buffer.readInt16BE(at);
  return ((buffer[at]! << 24) >> 16) | buffer[at + 1]!;
}

export function readInt32(buffer: Buffer, at: number): number {
  if (at < 0 || at + 4 > buffer.length) return buffer.readInt32BE(at);
  return (buffer[at]! << 24) | (buffer[at + 1]! << 16) | (buffer[at + 2]! << 8) | buffer[at + 3]!;
}

/** Rounded beyond ±2^53. */
export function readInt64(buffer: Buffer, at: number): number {
  const high = readInt32(buffer, at);
  const low = readInt32(buffer, at + 4);
  // Keep 32-bit values as small integers. V8 would allocate the product as a heap number.
  return high === low >> 31 ? low : high * TWO_TO_32 + (low >>> 0);
}

export function writeInt16(buffer: Buffer, value: number, at: number): void {
  if ((value << 16) >> 16 !== value || at < 0 || at + 2 > buffer.length) return void buffer.writeInt16BE(value, at);
  buffer[at] = value >> 8;
  buffer[at + 1] = value;
}

export function writeInt32(buffer: Buffer, value: number, at: number): void {
  if ((value | 0) !== value || at < 0 || at + 4 > buffer.length) return void buffer.writeInt32BE(value, at);
  buffer[at] = value >> 24;
  buffer[at + 1] = value >> 16;
  buffer[at + 2] = value >> 8;
  buffer[at + 3] = value;
}

export function writeInt64(buffer: Buffer, value: number, at: number): void {
  const high = Math.floor(value / TWO_TO_32);
  writeInt32(buffer, high, at);
  writeInt32(buffer, (value - high * TWO_TO_32) | 0, at + 4);
}
