/** What HTTP/1.1 and HTTP/2 have in common: the meaning of a request, and the text of a body. */
import { brotliDecompressSync, inflateRawSync, unzipSync } from 'node:zlib';
import { FRAME_BYTES_MAX, type Role } from './protocol.ts';
import type { Description } from './sql.ts';
import { labelOf, withoutValues } from './text.ts';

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
/** Webhook URLs carry their token in the path: a long segment of mixed case. */
const TOKEN_SEGMENT = /(?<=\/)(?=[^/]*[a-z])(?=[^/]*[A-Z])(?=[^/]*\d)[\w:-]{24,}(?=\/|$)/g;

export function describeHttp(method: string, target: string, headers: Headers, body: Buffer): Description {
  const path = percentDecoded(target.replace(/^\w+:\/\/[^/]*/, '').replace(/[?#;].*/, ''));
  const shown = path.slice(0, 1000).replace(TOKEN_SEGMENT, '***');
  const values = [...headers].filter(([name]) => !UNSEARCHED_HEADER.test(name)).map(([, value]) => value);
  return {
    text: [percentDecoded(target), ...values, bodyText(body, headers)].join('\n'),
    label: labelOf(`${method} ${shown}`),
    shape: `${method} ${withoutValues(shown)}`,
    role: ROLES[method] ?? 'unknown',
    targets: [shown],
  };
}

/** A body that cannot be decompressed is returned as it is. */
export function bodyText(body: Buffer, headers: Headers): string {
  const text = decompressed(body, headers.get('content-encoding')?.toLowerCase() ?? '').toString();
  return headers.get('content-type')?.includes('x-www-form-urlencoded') ? percentDecoded(text) : text;
}

export function decompressed(body: Buffer, encoding: string): Buffer {
  // Some clients send `deflate` without the zlib header.
  const methods =
    encoding === 'br' ? [brotliDecompressSync] : /gzip|deflate/.test(encoding) ? [unzipSync, inflateRawSync] : [];
  for (const method of methods) {
    try {
      return method(body, { maxOutputLength: FRAME_BYTES_MAX });
    } catch {}
  }
  return body;
}

function percentDecoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());
}
