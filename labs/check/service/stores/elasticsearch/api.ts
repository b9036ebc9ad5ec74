/** The document API that Elasticsearch and OpenSearch share. */
import type { HttpApi, HttpRequest, Operation } from '../../protocols/http-api.ts';
import { percentDecoded } from '../../protocols/http-readings.ts';
import type { Access, HttpResponse } from '../../protocols/protocol.ts';
import { labelOf, type Mask } from '../../protocols/text.ts';
import { type Action, accessOf, bulkActionsOf, collectionNameOf, type Result, type Written } from './actions.ts';
import { bulkErrorsOf, documentErrorsOf } from './errors.ts';

const READS = /^_(m?search|async_search|mget|count|sql|query|doc|source)$/;
const CONFLICT = 409;
const TASK =
  'mqlab does not fail a task that starts with wait_for_completion=false. Its work can be lost, unless the service reads its result.';

export const api: HttpApi = {
  isOwn: ({ headers, body }) =>
    headers.has('x-elastic-product') ||
    /realm="(security|OpenSearch Security|Open Distro Security)"/.test(headers.get('www-authenticate') ?? '') ||
    body.includes('"lucene_version"'),

  operationOf(request, mask) {
    const { index, endpoint, isDocument, isRead } = routeOf(request);
    if (endpoint === '_bulk') return bulk(request, index, mask);
    const [action] = actionsOf(request) ?? [];
    if (action !== undefined) return single(action, request);
    if (isDocument || READS.test(endpoint)) return read(index);
    const queried = queriedIndexOf(request);
    if (queried !== undefined) return byQuery(/update|reindex/.test(endpoint) ? 'script' : 'delete', queried, request);
    // Such as a health check, a template or a refresh.
    return { role: isRead ? 'read' : 'unknown', ...(isRead && index === '' && { role: 'session' }) };
  },
};

interface Route {
  readonly index: string;
  /** Such as `_bulk`. Empty for a request to the index itself. */
  readonly endpoint: string;
  readonly id: string | undefined;
  readonly isDocument: boolean;
  readonly isRead: boolean;
}

export function routeOf({ method, path }: HttpRequest): Route {
  const parts = path.split('/').filter(Boolean).map(percentDecoded);
  const at = parts.findIndex((each) => each.startsWith('_'));
  const [index, endpoint] = [at === 0 ? '' : (parts[0] ?? ''), parts[at] ?? ''];
  // Up to version 7, a mapping type could stand in place of `_doc`.
  const isDocument = /^_(doc|create|update)$/.test(endpoint) || (at < 0 && parts.length > 1);
  const id = isDocument || endpoint === '_source' ? parts[2] : undefined;
  return { index, endpoint, id, isDocument, isRead: method === 'GET' || method === 'HEAD' };
}

/** Its writes to single documents, if it is such a request. */
export function actionsOf(request: HttpRequest): Action[] | undefined {
  const { method, query, body } = request;
  const { index, endpoint, id, isDocument, isRead } = routeOf(request);
  const routing = query.get('routing') ?? undefined;
  if (endpoint === '_bulk') return bulkActionsOf(String(body), index, routing);
  if (!isDocument || isRead) return undefined;
  const isCreate = endpoint === '_create' || query.get('op_type') === 'create';
  const type = method === 'DELETE' ? 'delete' : endpoint === '_update' ? 'update' : isCreate ? 'create' : 'index';
  return [{ type, index, id, routing, source: String(body), isConditional: query.has('if_seq_no') }];
}

/** The index in which it changes documents without naming them. */
export function queriedIndexOf(request: HttpRequest): string | undefined {
  const { index, endpoint, isDocument } = routeOf(request);
  if (endpoint === '_reindex') return JSON.parse(String(request.body)).dest.index;
  const isDropped = request.method === 'DELETE' && endpoint === '' && !isDocument;
  return isDropped || /^_(update|delete)_by_query$/.test(endpoint) ? index : undefined;
}

function bulk({ method, path, query, body }: HttpRequest, index: string, mask: Mask | undefined): Operation {
  const actions = bulkActionsOf(String(body), index, query.get('routing') ?? undefined);
  const targets = [...new Set(actions.map((each) => collectionNameOf(each.index)))];
  return {
    role: actions.every(({ type }) => type === 'delete') ? 'delete' : 'write',
    label: labelOf(`${method} ${path} (${actions.length} for ${targets.join(', ')})`, mask),
    targets,
    accesses: actions.map((each) => accessOf(each)),
    errors: bulkErrorsOf(actions, query),
    outcomeOf(response) {
      const { items } = jsonOf<{ items?: Record<string, Result>[] }>(response);
      if (items === undefined) return {};
      const results = items.map((item) => Object.values(item)[0]!);
      // A conflict is how `create` skips a duplicate.
      const failed = results.filter(({ error, status }) => error !== undefined && status !== CONFLICT);
      const summary = `${failed.length} of ${actions.length} items rejected with ${failed[0]?.status ?? 'an error'}`;
      const isComplete = results.length === actions.length;
      return {
        accesses: actions.flatMap((each, at) => accessesOf(each, isComplete ? results[at]! : {})),
        ...(failed.length > 0 && { outcome: `200, with ${summary}`, isError: true }),
      };
    },
  };
}

function single(action: Action, { query }: HttpRequest): Operation {
  const { type, index } = action;
  const name = collectionNameOf(index);
  return {
    role: type === 'delete' ? 'delete' : 'write',
    shape: `${type} ${name}`,
    targets: [name],
    accesses: [accessOf(action)],
    errors: documentErrorsOf(action, query),
    outcomeOf: (response) => (response.status < 400 ? { accesses: accessesOf(action, jsonOf(response)) } : {}),
  };
}

function accessesOf(action: Action, result: Result): Access[] {
  return result.error === undefined && result.result !== 'noop' ? [accessOf(action, result)] : [];
}

function read(index: string): Operation {
  return {
    role: 'read',
    targets: [collectionNameOf(index)],
    outcomeOf({ status, body }) {
      // The request may name only an alias or a pattern.
      const found = [...String(body).matchAll(/"_index"\s*:\s*"([^"]+)"/g)].map(([, name]) => name!);
      const names = new Set([index, ...found].filter(Boolean).map(collectionNameOf));
      return {
        accesses: [...names].map((name) => ({ kind: 'read', name })),
        ...(status === 404 && { isError: false }),
      };
    },
  };
}

function byQuery(kind: 'script' | 'delete', index: string, { query }: HttpRequest): Operation {
  const [name, key] = [collectionNameOf(index), JSON.stringify({ index } satisfies Written)];
  return {
    role: kind === 'delete' ? 'delete' : 'write',
    targets: [name],
    accesses: [{ kind, name, key }],
    ...(query.get('wait_for_completion') === 'false' && { caveat: TASK }),
  };
}

function jsonOf<T>({ body }: HttpResponse): T {
  return JSON.parse(String(body));
}
