/**
 * The transient errors of a write: the block that a full disk puts on an index, and a shard whose write queue is full.
 * Both have the status 429, and a missing index or alias has 404. A bulk request reports them for each item, in a
 * response with the status 200.
 */
import { namedError } from '../../phrases/faults.en.ts';
import { type ApiError, httpResponse } from '../../protocols/http-api.ts';
import type { HttpResponse } from '../../protocols/protocol.ts';
import type { Action, BulkAction } from './actions.ts';

const TOO_MANY_REQUESTS = 429;
const NOT_FOUND = 404;
const NO_INDEX = { ...namedError('no-index', '404'), isMissing: true } as const;
/** Elastic's clients reject a response without the name of the product. */
const HEADERS = { 'content-type': 'application/json; charset=UTF-8', 'x-elastic-product': 'Elasticsearch' };

interface Failure {
  readonly type: string;
  readonly reason: string;
}

function blocked({ index }: Action): Failure {
  const block =
    'TOO_MANY_REQUESTS/12/disk usage exceeded flood-stage watermark, index has read-only-allow-delete block';
  return { type: 'cluster_block_exception', reason: `index [${index}] blocked by: [${block}];` };
}

function queueFull(isElastic: boolean): Failure {
  const type = `${isElastic ? 'es_' : ''}rejected_execution_exception`;
  return { type, reason: 'rejected execution of primary operation' };
}

/** Without `require_alias`, it is the error of a cluster that does not create this index automatically. */
function notFound({ index, requiresAlias }: Action, query: URLSearchParams): Failure {
  const isAlias = requiresAlias ?? (query.get('require_alias') ?? 'false') !== 'false';
  const why = isAlias ? ` and [require_alias] request flag is [true] and [${index}] is not an alias` : '';
  const details = { index, index_uuid: '_na_' };
  return { type: 'index_not_found_exception', reason: `no such index [${index}]${why}`, ...details };
}

/** A client may rightly take the 404 of a deletion for success. */
function needsIndex({ type }: Action): boolean {
  return type !== 'delete';
}

export function documentErrorsOf(action: Action, query: URLSearchParams): ApiError[] {
  const reject = (failure: Failure, status: number) => (): HttpResponse =>
    httpResponse(status, JSON.stringify({ error: { root_cause: [failure], ...failure }, status }), HEADERS);
  return [
    { ...namedError('read-only', '429'), response: reject(blocked(action), TOO_MANY_REQUESTS) },
    ...(needsIndex(action) ? [{ ...NO_INDEX, response: reject(notFound(action, query), NOT_FOUND) }] : []),
  ];
}

export function bulkErrorsOf(actions: readonly BulkAction[], query: URLSearchParams): ApiError[] {
  const rejectAll = (failureOf: (action: Action) => Failure, status?: number) => (): HttpResponse => {
    const items = actions.map((each) => itemOf(each, failureOf(each), status));
    return httpResponse(200, JSON.stringify({ took: 1, errors: true, items }), HEADERS);
  };
  return [
    { ...namedError('read-only', '429'), response: rejectAll(blocked) },
    {
      ...namedError('item-rejected', '429'),
      response: rejectAll(() => queueFull(true)),
      partial: () => rejectOne(actions),
    },
    ...(actions.every(needsIndex)
      ? [{ ...NO_INDEX, response: rejectAll((each) => notFound(each, query), NOT_FOUND) }]
      : []),
  ];
}

/** The middle item, which a client misses if it looks at only one end. All writes to its document share its shard. */
function rejectOne(actions: readonly BulkAction[]): ReturnType<NonNullable<ApiError['partial']>> {
  const chosen = actions[actions.length >> 1]!;
  const isRejected = (each: Action): boolean =>
    each === chosen || (each.id !== undefined && each.id === chosen.id && each.index === chosen.index);
  const others = actions.filter((each) => !isRejected(each));
  if (others.length === 0) return undefined;
  return {
    body: Buffer.from(others.map(({ lines }) => lines).join('')),
    complete(actual) {
      if (actual.status !== 200) return actual;
      const { items: stored = [], ...rest } = JSON.parse(String(actual.body));
      const failure = queueFull(actual.headers.has('x-elastic-product'));
      const items = actions.flatMap((each) => (isRejected(each) ? itemOf(each, failure) : (stored.shift() ?? [])));
      return { ...actual, body: Buffer.from(JSON.stringify({ ...rest, errors: true, items })) };
    },
  };
}

function itemOf({ type, index, id }: Action, error: Failure, status = TOO_MANY_REQUESTS): object {
  return { [type]: { _index: index, _id: id ?? null, status, error } };
}
