/**
 * Parses query parameters. An unknown name or an invalid value is rejected with a message that says what is allowed.
 */
import { RECORDS_MAX, type RecordQuery } from '../records/find-records.ts';

export class QueryError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'QueryError';
  }
}

export class Query {
  readonly #given: URLSearchParams;

  /** @throws QueryError if a parameter is not in `allowed`. */
  constructor(url: URL, allowed: readonly string[]) {
    this.#given = url.searchParams;
    const unknown = [...this.#given.keys()].find((name) => !allowed.includes(name));
    if (unknown !== undefined)
      throw new QueryError(`Unknown parameter ${unknown}; allowed: ${allowed.join(', ') || 'none'}`);
  }

  text(name: string): string {
    const value = this.#given.get(name);
    if (value === null || value === '') throw new QueryError(`${name} is required`);
    return value;
  }

  optional(name: string): string | null {
    return this.#given.get(name) || null;
  }

  whole(name: string, otherwise: number | null, max = Number.MAX_SAFE_INTEGER): number | null {
    const value = this.optional(name);
    if (value === null) return otherwise;
    const number = Number(value);
    if (/^\d+$/.test(value) && number <= max) return number;
    throw new QueryError(
      `${name} ${value}: expected an integer from 0${max < Number.MAX_SAFE_INTEGER ? ` to ${max}` : ''}`,
    );
  }
}

const COUNT = 50;
const NEXT = /^\d+:\d+(?:,\d+:\d+)*$/;

export const RECORD_FIELDS = ['topic', 'partition', 'from', 'at', 'next', 'key', 'text', 'count', 'committed'];

export function recordQueryOf(query: Query): RecordQuery {
  const next = query.optional('next');
  if (next !== null && !NEXT.test(next)) throw new QueryError(`next ${next}: expected PARTITION:OFFSET,…`);
  return {
    topic: query.text('topic'),
    partition: query.whole('partition', null),
    from: fromOf(query),
    next: next === null ? null : Object.fromEntries(next.split(',').map((each) => each.split(':').map(Number))),
    key: query.optional('key'),
    text: query.optional('text'),
    count: Math.max(1, query.whole('count', COUNT, RECORDS_MAX)!),
  };
}

function fromOf(query: Query): RecordQuery['from'] {
  const kind = query.optional('from') ?? 'newest';
  switch (kind) {
    case 'newest':
    case 'oldest':
      return { kind };
    case 'offset':
      return { kind, offset: query.whole('at', 0)! };
    case 'time':
      // Milliseconds since the epoch. The page converts from local time.
      return { kind, time: query.whole('at', 0)! };
    default:
      throw new QueryError(`from ${kind}: expected newest, oldest, offset or time`);
  }
}
