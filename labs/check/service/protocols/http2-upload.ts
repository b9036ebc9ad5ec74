/** Reassembles the body of an HTTP/2 request, so that its DATA frames may end anywhere. */
import { decompressed, type Headers } from './http-message.ts';
import { checkedSize, FRAME_BYTES_MAX } from './protocol.ts';

/** The flag and the length that precede a gRPC message. */
const PREFIX_BYTES = 5;

export class Upload {
  readonly #headers: Headers;
  #parts: Buffer[] = [];
  #bytes = 0;
  /** For gRPC: the size at which the next prefix or message is complete. */
  #neededBytes = PREFIX_BYTES;
  #hasReported = false;

  constructor(headers: Headers) {
    this.#headers = headers;
  }

  /** Returns the whole body once, or for gRPC the messages that this part completes. Otherwise null. */
  add(part: Buffer, isLast: boolean): Buffer | null {
    if (this.#bytes <= FRAME_BYTES_MAX) this.#parts.push(part);
    this.#bytes += part.length;
    const messages = /^application\/grpc(\+|;|$)/.test(this.#headers.get('content-type') ?? '')
      ? this.#takeMessages()
      : [];
    const isComplete = isLast || this.#bytes >= Number(this.#headers.get('content-length'));
    if (messages.length === 0 && (this.#hasReported || !isComplete)) return null;
    this.#hasReported = true;
    return Buffer.concat(messages.length > 0 ? messages : this.#parts.splice(0));
  }

  #takeMessages(): Buffer[] {
    if (this.#bytes < this.#neededBytes) return [];
    const messages: Buffer[] = [];
    let rest = Buffer.concat(this.#parts);
    for (;;) {
      this.#neededBytes = checkedSize(PREFIX_BYTES + (rest.length < PREFIX_BYTES ? 0 : rest.readUInt32BE(1)));
      if (rest.length < this.#neededBytes) break;
      const encoding = rest[0] === 1 ? this.#headers.get('grpc-encoding') : undefined;
      messages.push(decompressed(rest.subarray(PREFIX_BYTES, this.#neededBytes), encoding ?? ''), Buffer.from('\n'));
      rest = rest.subarray(this.#neededBytes);
    }
    [this.#parts, this.#bytes] = [[rest], rest.length];
    return messages;
  }
}
