/** Reads single entries of a jar through its central directory, so that the size of the jar does not matter. */
import { inflateRawSync } from 'node:zlib';
import { checkBytes, type FileKind } from '@mqlab/core/ports/real/file-limits.ts';
import type { OpenFile } from '@mqlab/core/ports/real/user-files.ts';

interface ZipEntry {
  readonly name: string;
  /** @throws FileLimitError, which calls the entry `title`. */
  read(title: string, kind: FileKind): Buffer;
}

const END = Buffer.from('PK\x05\x06');
const END_64 = Buffer.from('PK\x06\x06');
const ENTRY_SIGNATURE = 0x02014b50;
/** The Zip64 record and its locator, which precede the end record. */
const END_64_BYTES = 56 + 20;
/** The end record can have a comment. */
const TAIL_BYTES = END_64_BYTES + 22 + 0xffff;
const ENTRY_BYTES = 46;
const LOCAL_HEADER_BYTES = 30;
const IN_ZIP_64 = 0xffff_ffff;
const STORED = 0;

/** @throws If the file is not a zip file. */
export function* entriesOf(file: OpenFile): Generator<ZipEntry> {
  const { directory, shift } = directoryOf(file);
  for (let at = 0; at < directory.length;) {
    const entry = directory.subarray(at);
    if (entry.readUInt32LE(0) !== ENTRY_SIGNATURE) throw new Error('invalid central directory');
    const nameEnd = ENTRY_BYTES + entry.readUInt16LE(28);
    const extraEnd = nameEnd + entry.readUInt16LE(30);
    at += extraEnd + entry.readUInt16LE(32);
    yield {
      name: entry.toString('utf8', ENTRY_BYTES, nameEnd),
      read(title, kind) {
        const [bytes = 0, packedBytes = 0, offset = 0] = placeOf(entry, entry.subarray(nameEnd, extraEnd));
        checkBytes(title, Math.max(bytes, packedBytes), kind);
        const header = file.read(shift + offset, LOCAL_HEADER_BYTES);
        const start = shift + offset + LOCAL_HEADER_BYTES + header.readUInt16LE(26) + header.readUInt16LE(28);
        const packed = file.read(start, packedBytes);
        return entry.readUInt16LE(10) === STORED ? packed : inflateRawSync(packed, { maxOutputLength: bytes + 1 });
      },
    };
  }
}

/** An executable jar starts with a shell script. `shift` is its length, unless the offsets include it. */
function directoryOf(file: OpenFile): { directory: Buffer; shift: number } {
  const tailStart = Math.max(0, file.size - TAIL_BYTES);
  const tail = file.read(tailStart, TAIL_BYTES);
  const end = tail.lastIndexOf(END);
  if (end < 0) throw new Error('no central directory');
  const end64 = end - END_64_BYTES;
  const [directoryEnd, bytes, offset] =
    end64 >= 0 && tail.indexOf(END_64, end64) === end64
      ? [end64, Number(tail.readBigUInt64LE(end64 + 40)), Number(tail.readBigUInt64LE(end64 + 48))]
      : [end, tail.readUInt32LE(end + 12), tail.readUInt32LE(end + 16)];
  const start = tailStart + directoryEnd - bytes;
  if (start < 0) throw new Error('invalid central directory');
  return { directory: file.read(start, bytes), shift: start - offset };
}

/** The size, the compressed size and the offset. The Zip64 field, whose id is 1, has those that the entry leaves out. */
function placeOf(entry: Buffer, extra: Buffer): number[] {
  const values = [24, 20, 42].map((at) => entry.readUInt32LE(at));
  if (!values.includes(IN_ZIP_64)) return values;
  let field = 0;
  while (extra.readUInt16LE(field) !== 1) field += 4 + extra.readUInt16LE(field + 2);
  let index = 0;
  return values.map((value) => (value === IN_ZIP_64 ? Number(extra.readBigUInt64LE(field + 4 + 8 * index++)) : value));
}
