/**
 * Keeps compression from the decoder and the server. The client is offered none. Connector/Python compresses anyway,
 * so the proxy is the other end of that.
 *
 *     frame = size (3) | sequence (1) | size before compression, or 0 without it (3) | packets
 */
import { unzipSync } from 'node:zlib';
import type { CompressionFilter } from '../../protocols/protocol.ts';
import { CLIENT, FLAGS_AT, tlsRequest } from './handshake.ts';

const PACKET_HEADER_BYTES = 4;
const FRAME_HEADER_BYTES = 7;
const PAYLOAD_BYTES_MAX = 0xffffff;
const VERSION_AT = 5;
const OK = 0;

export class MysqlCompression implements CompressionFilter {
  #state: 'greeting' | 'login' | 'plain' | 'authenticating' | 'compressed' = 'greeting';
  /** The incomplete frame of the client, and the incomplete packet of the server. Each has at most 16 MiB. */
  #client: Buffer = Buffer.alloc(0);
  #server: Buffer = Buffer.alloc(0);
  #sequence = 0;

  fromClient(chunk: Buffer): Buffer {
    if (this.#state !== 'login' && this.#state !== 'compressed') return chunk;
    this.#client = Buffer.concat([this.#client, chunk]);
    return this.#state === 'login' ? this.#takeLogin() : this.#takeFrames();
  }

  toClient(bytes: Buffer): Buffer {
    if (this.#state === 'compressed') return this.#framed(bytes);
    if (this.#state === 'authenticating') this.#followAuthentication(bytes);
    if (this.#state !== 'greeting') return bytes;
    this.#state = 'login';
    return withoutOffer(bytes);
  }

  /** An SSLRequest has the same flags as the login that follows it. */
  #takeLogin(): Buffer {
    const bytes = this.#client;
    if (bytes.length < tlsRequest.size) return Buffer.alloc(0);
    this.#client = Buffer.alloc(0);
    const flags = bytes[PACKET_HEADER_BYTES]!;
    bytes[PACKET_HEADER_BYTES] = flags & ~CLIENT.compress;
    if (tlsRequest.matches(bytes) === 'no') this.#state = flags & CLIENT.compress ? 'authenticating' : 'plain';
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
      parts.push(maxOutputLength === 0 ? payload : unzipSync(payload, { maxOutputLength }));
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

function withoutOffer(greeting: Buffer): Buffer {
  const fixedAt = greeting.indexOf(0, VERSION_AT) + 1;
  const [low, high] = [fixedAt + FLAGS_AT.low, fixedAt + FLAGS_AT.high];
  if (fixedAt === 0 || greeting.length < high + 2) return greeting;
  const changed = Buffer.from(greeting);
  changed.writeUInt16LE(greeting.readUInt16LE(low) & ~CLIENT.compress, low);
  changed.writeUInt16LE(greeting.readUInt16LE(high) & ~(CLIENT.zstd >> 16), high);
  return changed;
}
