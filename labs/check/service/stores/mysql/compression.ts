/**
 * The other end of a client's zlib or zstd compression, so that the decoder and the server get plain packets. The
 * server's offer stays as it is, because a client may require compression.
 *
 *     frame = size (3) | sequence (1) | size before compression, or 0 without it (3) | packets
 */
import { unzipSync } from 'node:zlib';
import { decompress } from '@mqlab/core/protocol/compression.ts';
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
  #server: Buffer = Buffer.alloc(0);
  #sequence = 0;
  #isZlib = true;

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
    this.#server = Buffer.concat([this.#server, bytes]);
    for (let size: number; (size = sizeAt(this.#server, PACKET_HEADER_BYTES)) > 0; ) {
      if (this.#server[PACKET_HEADER_BYTES] === OK) this.#state = 'compressed';
      this.#server = this.#server.subarray(size);
    }
  }

  #takeFrames(): Buffer {
    const parts: Buffer[] = [];
    for (let size: number; (size = sizeAt(this.#client, FRAME_HEADER_BYTES)) > 0; ) {
      const payload = this.#client.subarray(FRAME_HEADER_BYTES, size);
      const maxOutputLength = this.#client.readUIntLE(4, 3);
      if (maxOutputLength === 0) parts.push(payload);
      else if (this.#isZlib) parts.push(unzipSync(payload, { maxOutputLength }));
      else parts.push(decompress('zstd', payload, maxOutputLength));
      this.#sequence = this.#client[3]! + 1;
      this.#client = this.#client.subarray(size);
    }
    return Buffer.concat(parts);
  }

  /** Only whole packets go out. */
  #framed(bytes: Buffer): Buffer {
    const all = Buffer.concat([this.#server, bytes]);
    let end = 0;
    for (let size: number; (size = sizeAt(all.subarray(end), PACKET_HEADER_BYTES)) > 0; ) end += size;
    this.#server = all.subarray(end);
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

/** That of the packet or frame at the start, or 0 if it is incomplete. */
function sizeAt(bytes: Buffer, headerBytes: number): number {
  const size = bytes.length < headerBytes ? Infinity : headerBytes + bytes.readUIntLE(0, 3);
  return size <= bytes.length ? size : 0;
}
