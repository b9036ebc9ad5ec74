/** Reads and writes the heads and bodies of HTTP/1.1. A reader returns null if its input is incomplete. */
import { STATUS_CODES } from 'node:http';
import { type Headers, headersOf } from './http-message.ts';
import type { HttpResponse } from './protocol.ts';
import { checkedSize } from './protocol.ts';

const HEAD_BYTES_MAX = 64 * 1024;
const FRAMING_HEADER = /^(content-length|content-encoding|transfer-encoding)\b/i;
/** AWS Signature Version 4, which covers the Host header and the body. */
export const SIGNATURE = /AWS4-[A-Z\d-]*SHA256/;
export const REQUEST_LINE = /^([A-Z]+) (\S+) HTTP\/1\.[01]$/;
export const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;

export interface Head {
  /** The groups of the first line. */
  readonly line: readonly string[];
  readonly headers: Headers;
  readonly size: number;
}

export function readHead(bytes: Buffer, firstLine: RegExp): Head | null {
  const start = bytes.subarray(0, HEAD_BYTES_MAX);
  const end = start.indexOf('\r\n\r\n');
  const [first, ...lines] = start.toString('latin1', 0, end === -1 ? undefined : end).split('\r\n');
  const line = firstLine.exec(first!)?.slice(1);
  if (end === -1 && start.length < HEAD_BYTES_MAX && (lines.length === 0 || line !== undefined)) return null;
  if (end === -1 || line === undefined) throw new Error('Malformed head');
  const fields = lines.map((each): [string, string] => {
    const colon = each.indexOf(':');
    return [each.slice(0, colon).toLowerCase(), each.slice(colon + 1).trim()];
  });
  return { line, headers: headersOf(fields), size: end + 4 };
}

export function isChunked({ headers }: Head): boolean {
  return /chunked/i.test(headers.get('transfer-encoding') ?? '');
}

export function contentLength({ headers }: Head): number {
  const text = headers.get('content-length') ?? '0';
  if (!/^\d{1,15}$/.test(text)) throw new Error('Malformed Content-Length');
  return Number(text);
}

export function readBody(bytes: Buffer, start: number, head: Head): { content: Buffer; end: number } | null {
  if (!isChunked(head)) {
    const end = start + checkedSize(contentLength(head));
    return end > bytes.length ? null : { content: bytes.subarray(start, end), end };
  }
  return readChunks(bytes, start);
}

export function readChunks(bytes: Buffer, start: number): { content: Buffer; end: number } | null {
  const chunks: Buffer[] = [];
  for (let at = start; ;) {
    const chunk = readChunkHead(bytes, at);
    if (chunk === null) return null;
    if (chunk.size === 0) return { content: Buffer.concat(chunks), end: chunk.end };
    at = chunk.end + checkedSize(chunk.size);
    chunks.push(bytes.subarray(chunk.end, at));
  }
}

/** Reads the line end of the previous chunk and the size of the next. The last chunk includes the trailers. */
export function readChunkHead(bytes: Buffer, at: number): { size: number; end: number } | null {
  const lineEnd = bytes.indexOf('\r\n', at + 1);
  if (lineEnd === -1) return null;
  const digits = /^(?:\r\n)?([\da-f]{1,12})(?:[; ].*)?$/i.exec(bytes.toString('latin1', at, lineEnd))?.[1];
  if (digits === undefined) throw new Error('Malformed chunk size');
  const size = Number.parseInt(digits, 16);
  if (size > 0) return { size, end: lineEnd + 2 };
  const end = bytes.indexOf('\r\n\r\n', lineEnd);
  return end === -1 ? null : { size, end: end + 4 };
}

/** Replaces the Host header, for a server that routes by it. Bytes that do not start with a head stay as they are. */
export function withHost(request: Buffer, host: string): Buffer {
  const end = request.indexOf('\r\n\r\n');
  const head = request.toString('latin1', 0, Math.max(0, end));
  if (!REQUEST_LINE.test(head.split('\r\n', 1)[0]!) || SIGNATURE.test(head)) return request;
  const replaced = head.replace(/(\r\nhost:)[^\r]*/i, (_, name) => `${name} ${host}`);
  return Buffer.concat([Buffer.from(replaced, 'latin1'), request.subarray(end)]);
}

/** Removes `Expect: 100-continue` from a whole request, unless a signature covers it. */
export function withoutExpect(request: Buffer): Buffer {
  const end = request.indexOf('\r\n\r\n');
  const head = request.toString('latin1', 0, Math.max(0, end));
  const rest = head.replace(/\r\nexpect:\s*100-continue[^\r]*/i, '');
  if (rest === head || /SignedHeaders=[^\s,&]*expect/i.test(head)) return request;
  return Buffer.concat([Buffer.from(rest, 'latin1'), request.subarray(end)]);
}

export function withBody(request: Buffer, body: Buffer): Buffer {
  return framed(request.toString('latin1', 0, request.indexOf('\r\n\r\n')).split('\r\n'), body);
}

export function responseBytes({ status, headers, body }: HttpResponse, connection?: 'keep-alive' | 'close'): Buffer {
  const all = connection === undefined ? headers : new Map(headers).set('connection', connection);
  // Some small clients compare the names in their usual case.
  const lines = [...all].map(([name, value]) => `${name.replace(/\b[a-z]/g, (each) => each.toUpperCase())}: ${value}`);
  return framed([`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...lines], body);
}

function framed(lines: readonly string[], body: Buffer): Buffer {
  const head = [...lines.filter((each) => !FRAMING_HEADER.test(each)), `Content-Length: ${body.length}`];
  return Buffer.concat([Buffer.from(`${head.join('\r\n')}\r\n\r\n`, 'latin1'), body]);
}
