/**
 * Splits one direction of an AMQP 0-9-1 connection into commands. A command is a method, with its message if it has one.
 *
 *     frame = type (1) | channel (2) | size (4) | payload | 0xCE
 *
 * Invariants: a size is checked before anything is kept for it. The frames of different channels may be interleaved,
 * and each channel's commands come out in order, with their original bytes.
 */
import { AmqpError } from './fields.ts';
import {
  decodeHeader,
  decodeMethod,
  type EncodedProperties,
  editProperties,
  encodeMethod,
  hasContent,
  type Known,
  type Method,
  type Properties,
} from './methods.ts';

export const PROTOCOL_HEADER = Buffer.from('AMQP\0\0\x09\x01', 'latin1');
/** The default of RabbitMQ 4's `max_message_size`. It also limits a frame. */
export const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;
/** For the incomplete messages of all channels together. */
const PENDING_BYTES_MAX = 4 * MESSAGE_BYTES_MAX;
const [METHOD, HEADER, BODY, HEARTBEAT] = [1, 2, 3, 8];
const HEAD_BYTES = 7;
const FRAME_END = 0xce;

export interface Content {
  readonly properties: Properties;
  readonly body: Buffer;
}

export interface Command {
  readonly channel: number;
  /** Undefined for a heartbeat. */
  readonly method: Method | undefined;
  readonly content?: Content;
  /** The method's frame comes first. */
  readonly frames: readonly Buffer[];
}

interface Incomplete {
  readonly method: Method;
  readonly frames: Buffer[];
  header?: ReturnType<typeof decodeHeader>;
  bodyBytes: number;
}

export class CommandReader {
  #chunks: Buffer[] = [];
  #bytes = 0;
  #neededBytes = HEAD_BYTES;
  #pendingBytes = 0;
  readonly #incomplete = new Map<number, Incomplete>();

  /** Yields the commands that this chunk completes. @throws AmqpError, after which the reader must not be used. */
  *read(chunk: Buffer): Generator<Command> {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#neededBytes) return;
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    for (;;) {
      const size = rest.length < HEAD_BYTES ? HEAD_BYTES : frameBytesOf(rest);
      [this.#chunks, this.#bytes, this.#neededBytes] = [rest.length === 0 ? [] : [rest], rest.length, size];
      if (rest.length < size) return;
      if (rest[size - 1] !== FRAME_END) throw new AmqpError('A frame does not end with 0xCE');
      const command = this.#onFrame(rest.subarray(0, size));
      rest = rest.subarray(size);
      if (command !== undefined) yield command;
    }
  }

  #onFrame(frame: Buffer): Command | undefined {
    const [type, channel, payload] = [frame[0], frame.readUInt16BE(1), payloadOf(frame)];
    if (type === HEARTBEAT) return { channel, method: undefined, frames: [frame] };
    let open = this.#incomplete.get(channel);
    if (type !== (open === undefined ? METHOD : open.header === undefined ? HEADER : BODY))
      throw new AmqpError(`A frame of type ${type} is out of order on channel ${channel}`);
    if (open === undefined) {
      const method = decodeMethod(payload);
      if (!hasContent(method)) return { channel, method, frames: [frame] };
      open = { method, frames: [], bodyBytes: 0 };
      this.#incomplete.set(channel, open);
    } else if (type === HEADER) open.header = decodeHeader(payload);
    else open.bodyBytes += payload.length;
    open.frames.push(frame);
    this.#pendingBytes += frame.length;
    const { method, frames, header, bodyBytes } = open;
    if (this.#pendingBytes > PENDING_BYTES_MAX)
      throw tooLarge('Incomplete messages', this.#pendingBytes, PENDING_BYTES_MAX);
    if (header === undefined) return undefined;
    if (header.bodyBytes > MESSAGE_BYTES_MAX) throw tooLarge('A message', header.bodyBytes);
    if (bodyBytes > header.bodyBytes)
      throw new AmqpError(`Expected a body of ${header.bodyBytes} bytes, got ${bodyBytes}`);
    if (bodyBytes < header.bodyBytes) return undefined;
    this.#incomplete.delete(channel);
    this.#pendingBytes -= sizeOf(frames);
    const body = Buffer.concat(frames.slice(2).map(payloadOf));
    return { channel, method, content: { properties: header.properties, body }, frames };
  }
}

export function methodFrame(channel: number, method: Known): Buffer {
  return frameOf(METHOD, channel, encodeMethod(method));
}

export function frameOf(type: number, channel: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES, type);
  head.writeUInt16BE(channel, 1);
  head.writeUInt32BE(payload.length, 3);
  return Buffer.concat([head, payload, Buffer.of(FRAME_END)]);
}

/** The frames of a command with another method, and another content header for the same body. */
export function withHeader({ channel, frames }: Command, method: Known, change: (payload: Buffer) => Buffer): Buffer[] {
  return [methodFrame(channel, method), frameOf(HEADER, channel, change(payloadOf(frames[1]!))), ...frames.slice(2)];
}

/** A command whose message has other properties. See `editProperties`. */
export function withProperties(command: Command, edit: (old: EncodedProperties) => EncodedProperties): Command {
  const { channel, frames, content } = command;
  const payload = editProperties(payloadOf(frames[1]!), edit);
  return {
    ...command,
    content: { body: content!.body, properties: decodeHeader(payload).properties },
    frames: frames.with(1, frameOf(HEADER, channel, payload)),
  };
}

/** The frames of a command with another method, and the same message. */
export function withMethod({ channel, frames }: Command, method: Known): Buffer[] {
  return [methodFrame(channel, method), ...frames.slice(1)];
}

export function sizeOf(frames: readonly Buffer[]): number {
  return frames.reduce((sum, { length }) => sum + length, 0);
}

function payloadOf(frame: Buffer): Buffer {
  return frame.subarray(HEAD_BYTES, -1);
}

function frameBytesOf(head: Buffer): number {
  if (![METHOD, HEADER, BODY, HEARTBEAT].includes(head[0]!))
    throw new AmqpError(`A frame has the unknown type ${head[0]}`);
  const size = head.readUInt32BE(3);
  if (size > MESSAGE_BYTES_MAX) throw tooLarge('A frame', size);
  return HEAD_BYTES + size + 1;
}

function tooLarge(what: string, bytes: number, max = MESSAGE_BYTES_MAX): AmqpError {
  return new AmqpError(`${what} of ${bytes} bytes cannot be checked: the limit is ${max / 2 ** 20} MiB`);
}
