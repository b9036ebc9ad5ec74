/** What HTTP/1.1 and HTTP/2 have in common: the meaning of a request, and the text of a body. */
import { isUtf8 } from 'node:buffer';
import { brotliDecompressSync, inflateRawSync, unzipSync, zstdDecompressSync } from 'node:zlib';
import { attempt } from '@mqlab/core/support/errors.ts';
import { percentDecoded, readingsOf, utf8OrLatin1 } from './http-readings.ts';
import { FRAME_BYTES_MAX, type Request, type Role } from './protocol.ts';
import type { Description } from './sql.ts';
import { labelOf, type Mask, ResponseText, withoutValues } from './text.ts';

/** By lower-case name. */
export type Headers = ReadonlyMap<string, string>;

/** Credentials, and numbers that could be taken for an id. */
const UNSEARCHED_HEADER = /authorization|cookie|^(:|host$|content-length$|user-agent$|date$)/;
const ROLES: Readonly<Record<string, Role>> = {
  GET: 'read',
  HEAD: 'read',
  OPTIONS: 'read',
  POST: 'write',
  PUT: 'write',
  PATCH: 'write',
  DELETE: 'delete',
};
const DECOMPRESSORS = [
  [/^br$/, brotliDecompressSync],
  [/^zstd$/, zstdDecompressSync],
  [/gzip|deflate/, unzipSync],
  // Some clients send `deflate` without the zlib header.
  [/deflate/, inflateRawSync],
] as const;
/** Webhook URLs carry their token in the path: a long segment of mixed case. */
const TOKEN_SEGMENT = /(?<=\/)(?=[^/]*[a-z])(?=[^/]*[A-Z])(?=[^/]*\d)[\w:-]{24,}(?=\/|$)/g;

export function describeHttp(
  method: string,
  target: string,
  headers: Headers,
  body: Buffer,
  mask?: Mask,
): Description & Pick<Request, 'readings' | 'idempotencyKey'> {
  const path = percentDecoded(target.replace(/^\w+:\/\/[^/]*/, '').replace(/[?#;].*/, ''));
  const shown = path.slice(0, 1000).replace(TOKEN_SEGMENT, '***');
  return {
    ...searchable(`${method} ${target} ${bodyText(body, headers)}`, headers),
    label: labelOf(`${method} ${shown}`, mask),
    shape: `${method} ${withoutValues(shown)}`,
    role: ROLES[method] ?? 'unknown',
    targets: [shown],
    idempotencyKey: headers.get('idempotency-key') ?? headers.get('x-idempotency-key'),
  };
}

/** @param content The method, the URL and the body. */
export function searchable(content: string, headers: Headers): Pick<Request, 'text' | 'readings'> {
  const values = [...headers]
    .filter(([name]) => !UNSEARCHED_HEADER.test(name))
    .map(([, value]) => utf8OrLatin1(Buffer.from(value, 'latin1')));
  const readings = readingsOf(content);
  return { readings, text: [...readings, ...readingsOf(values.join(', '))].join('\n') };
}

/** The values of a repeated header form a list. */
export function headersOf(fields: Iterable<readonly [string, string]>): Map<string, string> {
  const headers = new Map<string, string>();
  for (const [name, value] of fields) {
    const earlier = headers.get(name) ?? value;
    headers.set(name, earlier === value ? value : `${earlier}, ${value}`);
  }
  return headers;
}

export function responseText(body: Buffer, headers: Headers): string {
  const [plain, collected] = [bodyText(body, headers), new ResponseText()];
  collected.add(plain);
  if (!collected.isFull) for (const reading of readingsOf(plain).slice(1)) collected.add(reading);
  return collected.text;
}

/** An unknown charset is read as UTF-8. So is valid UTF-8 that claims a single-byte charset, as some clients send it. */
export function textInCharset(bytes: Buffer, contentType = ''): string {
  const charset = /charset="?([\w-]+)/i.exec(contentType)?.[1] ?? 'utf-8';
  if (!/^utf-16/i.test(charset) && isUtf8(bytes)) return bytes.toString();
  const encoding = /^utf-16$/i.test(charset) && bytes[0] === 0xfe ? 'utf-16be' : charset;
  return attempt(() => new TextDecoder(encoding).decode(bytes)) ?? bytes.toString();
}

function bodyText(body: Buffer, headers: Headers): string {
  return textInCharset(contentOf(body, headers), headers.get('content-type'));
}

export function contentOf(body: Buffer, headers: Headers): Buffer {
  return decompressed(body, headers.get('content-encoding')?.toLowerCase() ?? '');
}

/** A body that cannot be decompressed is returned as it is. */
export function decompressed(body: Buffer, encoding: string): Buffer {
  for (const [name, method] of DECOMPRESSORS) {
    try {
      if (name.test(encoding)) return method(body, { maxOutputLength: FRAME_BYTES_MAX });
    } catch {}
  }
  return body;
}
