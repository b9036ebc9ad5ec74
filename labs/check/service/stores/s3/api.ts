/** The requests of the S3 API that read or change objects. */
import { randomUUID } from 'node:crypto';
import type { HttpApi, HttpRequest, Operation } from '../../protocols/http-api.ts';
import { readChunks } from '../../protocols/http-framing.ts';
import { percentDecoded, readingsOf } from '../../protocols/http-readings.ts';
import type { Access, Role } from '../../protocols/protocol.ts';
import { labelOf } from '../../protocols/text.ts';
import { ERROR_IN_200, NO_BUCKET, SLOW_DOWN } from './errors.ts';
import { patternOf, textOf } from './objects.ts';
import { textsIn } from './xml.ts';

/** The `key` of an access, as JSON. The second element makes each write a new key. */
export type Written = [path: string, write: string, kind: Access['kind']];

interface Action {
  readonly role: Role;
  /** What it does to its objects. A part of an upload is no object yet. */
  readonly kind?: Access['kind'];
  readonly failsIn200?: true;
}

const ACTIONS = {
  GetObject: { role: 'read', kind: 'read' },
  HeadObject: { role: 'read' },
  ListObjects: { role: 'read' },
  PutObject: { role: 'write', kind: 'set' },
  CopyObject: { role: 'write', kind: 'set', failsIn200: true },
  DeleteObject: { role: 'delete', kind: 'delete' },
  DeleteObjects: { role: 'delete', kind: 'delete' },
  CreateMultipartUpload: { role: 'unknown' },
  UploadPart: { role: 'write' },
  CompleteMultipartUpload: { role: 'write', kind: 'set', failsIn200: true },
  AbortMultipartUpload: { role: 'rollback' },
  CreateBucket: { role: 'unknown' },
} satisfies Record<string, Action>;

export const api: HttpApi = {
  isOwn: ({ headers, body }) =>
    headers.has('x-amz-request-id') ||
    headers.has('x-localstack') ||
    /<ListAllMyBucketsResult|<Error>\s*<Code>AccessDenied</.test(String(body)),

  operationOf(request, mask) {
    const { headers, body } = request;
    const call = callOf(request);
    if (call?.name === undefined) return undefined;
    const { name, path, paths } = call;
    const { role, kind, failsIn200 }: Action = ACTIONS[name];
    const content = headers.has('x-amz-decoded-content-length') ? (readChunks(body, 0)?.content ?? body) : body;
    const accesses = kind === undefined ? [] : paths.map((each) => accessOf(kind, each));
    const errors = [SLOW_DOWN, ...(failsIn200 ? [ERROR_IN_200] : []), ...(role === 'write' ? [NO_BUCKET] : [])];
    return {
      role,
      label: labelOf(`${name} ${path}`, mask),
      shape: `${name} ${patternOf(path)}`,
      text: readingsOf(`${path} ${textOf(content) ?? content}`).join('\n'),
      targets: [...new Set(paths.map((each) => patternOf(each)))],
      accesses,
      ...(kind === 'set' && { location: path }),
      errors: request.method === 'HEAD' ? [] : errors,
      outcomeOf({ status, body }): ReturnType<NonNullable<Operation['outcomeOf']>> {
        if (status === 404 && role === 'read') return { isError: false };
        const [code] = status >= 400 || failsIn200 ? textsIn(body, 'Code') : [];
        return code === undefined ? {} : { outcome: `${status} ${code}`, isError: true };
      },
    };
  },
};

interface Call {
  /** Undefined for a request that `ACTIONS` does not have. */
  readonly name: keyof typeof ACTIONS | undefined;
  readonly kind: Action['kind'] | undefined;
  /** The bucket or the object in its URL, and the objects that it concerns. */
  readonly path: string;
  readonly paths: readonly string[];
}

/** Undefined if the request is for another service. An emulator serves SQS or DynamoDB at the same address. */
export function callOf(request: HttpRequest): Call | undefined {
  const { headers, body } = request;
  if (/\/(?!s3\/)[\w-]+\/aws4_request/.test(headers.get('authorization') ?? '')) return undefined;
  const virtualHost = /^(?!s3\.)(.+?)(\.s3)?\.localhost\b/.exec(headers.get('host') ?? '')?.[1];
  const path = `${virtualHost ?? ''}${percentDecoded(request.path)}`.replace(/^\//, '');
  const name = nameOf(request, /\/./.test(path));
  const paths = name === 'DeleteObjects' ? textsIn(body, 'Key').map((key) => `${path.split('/')[0]}/${key}`) : [path];
  return { name, kind: name && (ACTIONS[name] as Action).kind, path, paths };
}

function nameOf({ method, query, headers }: HttpRequest, hasKey: boolean): keyof typeof ACTIONS | undefined {
  const isUpload = query.has('uploadId');
  switch (method) {
    case 'GET':
      return hasKey ? 'GetObject' : 'ListObjects';
    case 'HEAD':
      return hasKey ? 'HeadObject' : undefined;
    case 'PUT':
      if (!hasKey) return query.size === 0 ? 'CreateBucket' : undefined;
      return isUpload ? 'UploadPart' : headers.has('x-amz-copy-source') ? 'CopyObject' : 'PutObject';
    case 'DELETE':
      return isUpload ? 'AbortMultipartUpload' : hasKey ? 'DeleteObject' : undefined;
    default:
      if (query.has('delete')) return 'DeleteObjects';
      return isUpload ? 'CompleteMultipartUpload' : query.has('uploads') ? 'CreateMultipartUpload' : undefined;
  }
}

function accessOf(kind: Access['kind'], path: string): Access {
  return { kind, name: patternOf(path), key: JSON.stringify([path, randomUUID(), kind] satisfies Written) };
}
