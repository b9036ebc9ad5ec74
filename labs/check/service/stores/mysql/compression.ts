/**
 * The other end of a client's zlib or zstd compression, so that the decoder and the server get plain packets. The
 * server's offer stays as it is, because a client may require compression.
 *
 *     frame = size (3) | sequence (1) | size before compression, or 0 without it (3) | packets
 */
import { unzipSync } from 'node:zlib';
import { decompress } from '@mqlab/core/protocol/compression.ts';
import { ByteQueue } from '../../protocols/byte-queue.ts';
import type { CompressionFilter } from '../../protocols/protocol.ts';
import { CLIENT, tlsRequest } from './handshake.ts';

const PACKET_HEADER_BYTES = 4;
const FRAME_HEADER_BYTES = 7;
const PAYLOAD_BYTES_MAX = 0xffffff;
const OK = 0;
const COMPRESSION = CLIENT.compress | CLIENT.zstd;

export class MysqlCompression implements CompressionFilter {
  #state: 'login' | 'plain' | 'authenticating' | 'compressed' = 'login';
  /** The incomplete frame of the client, and the incomplete packet of the server. Each has at most 16 MiB. */
  #client: Buffer = Buffer.alloc(0);
  readonly #server = new ByteQueue();
  #sequence = 0;
  #isZlib = true;
  readonly #numbers = new PacketNumbers();

  fromClient(chunk: Buffer): Buffer {
    if (this.#state !== 'login' && this.#state !== 'compressed') return chunk;
    this.#client = Buffer.concat([this.#client, chunk]);
    return this.#state === 'login' ? this.#takeLogin() : this.#takeFrames();
  }

  toClient(bytes: Buffer): Buffer {
    if (this.#state === 'compressed') return this.#framed(bytes);
    if (this.#state === 'authenticating') this.#followAuthentication(bytes);
    return bytes;
  }

  /** An SSLRequest has the same flags as the login that follows it. The server ignores the zstd level at its end. */
  #takeLogin(): Buffer {
    const bytes = this.#client;
    if (bytes.length < tlsRequest.size) return Buffer.alloc(0);
    this.#client = Buffer.alloc(0);
    const flags = bytes.readInt32LE(PACKET_HEADER_BYTES);
    bytes.writeInt32LE(flags & ~COMPRESSION, PACKET_HEADER_BYTES);
    // With both flags, MySQL uses zlib.
    this.#isZlib = (flags & CLIENT.compress) !== 0;
    if (tlsRequest.matches(bytes) === 'no') this.#state = flags & COMPRESSION ? 'authenticating' : 'plain';
    return bytes;
  }

  /** Compression starts after the OK. */
  #followAuthentication(bytes: Buffer): void {
    this.#server.append(bytes);
    for (let size: number; (size = sizeAt(this.#server.bytes, PACKET_HEADER_BYTES)) > 0;) {
      if (this.#server.bytes[PACKET_HEADER_BYTES] === OK) this.#state = 'compressed';
      this.#server.consume(size);
    }
  }

  #takeFrames(): Buffer {
    const parts: Buffer[] = [];
    for (let size: number; (size = sizeAt(this.#client, FRAME_HEADER_BYTES)) > 0;) {
      const payload = this.#client.subarray(FRAME_HEADER_BYTES, size);
      const maxOutputLength = this.#client.readUIntLE(4, 3);
      if (maxOutputLength === 0) parts.push(payload);
      else if (this.#isZlib) parts.push(unzipSync(payload, { maxOutputLength }));
      else parts.push(decompress('zstd', payload, maxOutputLength));
      this.#sequence = this.#client[3]! + 1;
      this.#client = this.#client.subarray(size);
    }
    return this.#numbers.renumbered(parts);
  }

  /** Only whole packets go out. */
  #framed(bytes: Buffer): Buffer {
    this.#server.append(bytes);
    const all = this.#server.bytes;
    let end = 0;
    for (let size: number; (size = sizeAt(all.subarray(end), PACKET_HEADER_BYTES)) > 0; end += size)
      this.#numbers.expected = all[end + 3]! + 1;
    this.#server.consume(end);
    const parts: Buffer[] = [];
    for (let at = 0; at < end; at += PAYLOAD_BYTES_MAX) {
      const payload = all.subarray(at, Math.min(end, at + PAYLOAD_BYTES_MAX));
      const header = Buffer.alloc(FRAME_HEADER_BYTES);
      header.writeUIntLE(payload.length, 0, 3);
      header[3] = this.#sequence++;
      parts.push(header, payload);
    }
    return Buffer.concat(parts);
  }
}

/**
 * When a client continues an exchange, as with the file of LOAD DATA LOCAL, it numbers its packets from the last
 * frame. The server counts from its last packet.
 */
class PacketNumbers {
  /** Set if the server has sent the last packet. */
  expected: number | undefined;
  #shift = 0;
  /** The number of the next part of a packet above 16 MiB. MariaDB's client gives each part 0. */
  #nextPart: number | undefined;
  #incompleteHeader: Buffer = Buffer.alloc(0);
  #payloadBytesLeft = 0;

  renumbered(parts: readonly Buffer[]): Buffer {
    const bytes = Buffer.concat([this.#incompleteHeader, ...parts]);
    let at = this.#payloadBytesLeft;
    for (; at + PACKET_HEADER_BYTES <= bytes.length; at += PACKET_HEADER_BYTES + bytes.readUIntLE(at, 3)) {
      const number = bytes[at + 3]!;
      // A new command starts at 0.
      if (this.expected !== undefined) this.#shift = number === 0 ? 0 : this.expected - number;
      this.expected = undefined;
      bytes[at + 3] = this.#nextPart ?? number + this.#shift;
      this.#nextPart = bytes.readUIntLE(at, 3) === PAYLOAD_BYTES_MAX ? bytes[at + 3]! + 1 : undefined;
    }
    this.#payloadBytesLeft = Math.max(0, at - bytes.length);
    this.#incompleteHeader = bytes.subarray(at);
    return bytes.subarray(0, at);
  }
}

/** That of the packet or frame at the start, or 0 if it is incomplete. */
function sizeAt(bytes: Buffer, headerBytes: number): number {
  const size = bytes.length < headerBytes ? Infinity : headerBytes + bytes.readUIntLE(0, 3);
  return size <= bytes.length ? size : 0;
}
