/** Sends instant queries to a Prometheus server. It uses only `GET /api/v1/query`. */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import * as v from 'valibot';

export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  readonly labels: Labels;
  /** Seconds since the epoch. */
  readonly time: number;
  readonly value: number;
}

/** A subquery returns one sample per series and step. The samples of a series share one `labels` object. */
export type Query = (expression: string, time?: number) => Promise<Sample[]>;

const QUERY_MS_MAX = 120_000;
const RESPONSE_BYTES_MAX = 64e6;

const pointSchema = v.tuple([v.number(), v.string()]);
const labelsSchema = v.record(v.string(), v.string());
const responseSchema = v.union([
  v.object({ status: v.literal('error'), error: v.string() }),
  v.object({
    status: v.literal('success'),
    data: v.object({
      result: v.array(
        v.union([
          v.object({ metric: labelsSchema, value: pointSchema }),
          v.object({ metric: labelsSchema, values: v.array(pointSchema) }),
        ]),
      ),
    }),
  }),
]);

/** Removes the user and password, and a query string, which may hold a token. */
export function withoutCredentials(address: string): string {
  return address.replace(/^([a-z]+:\/\/)?.*@/i, '$1').replace(/[?#].*/, '');
}

async function textOf({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > RESPONSE_BYTES_MAX) throw new Error(`the response exceeds ${RESPONSE_BYTES_MAX / 1e6} MB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function parsed(text: string): v.InferOutput<typeof responseSchema> | null {
  try {
    return v.parse(responseSchema, JSON.parse(text));
  } catch {
    return null;
  }
}

/** Queries without a time are all evaluated at the same one. A user and password in the address use Basic auth. */
export function connect(address: string): Query {
  const name = `--prometheus ${withoutCredentials(address)}`;
  const complete = address.includes('://') ? address : `http://${address}`;
  if (!/^https?:/i.test(complete) || !URL.canParse(complete))
    throw new UsageError(`${name}: expected an HTTP address, such as http://prometheus:9090`);
  const base = new URL(complete);
  const login = [base.username, base.password].map((part) => unescape(part)).join(':');
  const headers: Record<string, string> = login === ':' ? {} : { authorization: `Basic ${btoa(login)}` };
  const path = base.pathname.replace(/\/(graph|query|api\/v1(\/query)?)?\/?$/, '');
  const now = Date.now() / 1000;
  return async (query, time = now) => {
    const url = `${base.origin}${path}/api/v1/query?${new URLSearchParams({ query, time: String(time) })}`;
    let status: number;
    let text: string;
    try {
      const response = await fetch(url, { headers, redirect: 'manual', signal: AbortSignal.timeout(QUERY_MS_MAX) });
      [status, text] = [response.status, await textOf(response)];
    } catch (error) {
      const { message, cause } = error as Error;
      throw new Error(`${name}: the query failed: ${cause instanceof Error ? cause.message : message}`);
    }
    if (status === 401 || status === 403)
      throw new Error(`${name}: access denied (HTTP ${status}). Write the address as https://USER:PASSWORD@HOST`);
    const result = parsed(text);
    if (result === null)
      throw new Error(`${name}: the response (HTTP ${status}) is not that of Prometheus's query API`);
    if (result.status === 'error') throw new UsageError(`${name}: Prometheus rejected a query: ${result.error}`);
    return result.data.result
      .flatMap((series) =>
        ('value' in series ? [series.value] : series.values).map(
          (point): Sample => ({ labels: series.metric, time: point[0], value: Number(point[1]) }),
        ),
      )
      .filter(({ value }) => Number.isFinite(value));
  };
}
