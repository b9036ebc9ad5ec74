/** The generated handlers for Elasticsearch and S3. Each adds its accounts on `direct`, and then works on `proxied`. */
import { randomUUID } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { bulkBody, searchRequest } from '../../../../../kit/test/opensearch-server.ts';
import { s3Request } from '../../../../../kit/test/s3-server.ts';
import type { Case, Handler } from './cases.ts';

/** Each object takes a request. */
const OBJECTS_MAX = 1100;

function documentOf({ type, column }: Case, value: number): object {
  const amount = { [column]: type === 'text' ? String(value) : type === 'exotic' ? [value] : value };
  return type === 'nested' ? { wallet: amount } : amount;
}

function amountIn({ column }: Case, document: Record<string, unknown> | undefined): number {
  return Number(((document?.wallet ?? document) as typeof document)?.[column] ?? 0);
}

/** No write becomes searchable. A `variant` has two shards and a routing, and `other-database` is behind an alias. */
export async function elasticsearch(it: Case, direct: string, proxied: string): Promise<Handler> {
  const [name, inbox] = [it.table.toLowerCase(), it.inbox.toLowerCase()];
  const [isAliased, isRouted] = [it.place === 'other-database', it.place === 'variant'];
  await searchRequest(direct, 'DELETE', '/_all');
  await searchRequest(direct, 'PUT', isAliased ? `/${name}-000001` : `/${name}`, {
    settings: { number_of_shards: isRouted ? 2 : 1, refresh_interval: -1, 'translog.durability': 'async' },
    mappings: { dynamic: false },
    aliases: isAliased ? { [name]: {} } : {},
  });
  const routingOf = (owner: string): string | undefined => (isRouted ? `r${owner.length}` : undefined);
  const seed = Array.from({ length: it.size }, (_, at) => `c${at + 1}`).flatMap((_id) => [
    { index: { _id, routing: routingOf(_id) } },
    documentOf(it, it.opening),
  ]);
  if (it.size > 0) await searchRequest(direct, 'POST', `/${name}/_bulk?refresh=true`, bulkBody(seed));
  const pathOf = (endpoint: string, owner: string): string =>
    `/${name}/${endpoint}/${owner}${isRouted ? `?routing=${routingOf(owner)}` : ''}`;
  const update = (owner: string, body: object) => searchRequest(proxied, 'POST', pathOf('_update', owner), body);
  const field = `ctx._source${it.type === 'nested' ? '.wallet' : ''}[${it.write === 'hidden' ? 'params.column' : `'${it.column}'`}]`;
  return {
    claim: async (id) => (await searchRequest(proxied, 'PUT', `/${inbox}/_create/${id}`, {})).result === 'created',
    async credit(owner, amount, id) {
      const last = it.hasLastOrder ? { last_order: id } : {};
      const upsert = { ...documentOf(it, amount), ...last };
      if (it.write === 'append')
        return searchRequest(proxied, 'POST', `/${name}/_bulk`, bulkBody([{ index: {} }, { name: owner, ...upsert }]));
      const script = {
        source: `${field} += params.amount; ctx._source.putAll(params.last)`,
        params: { amount, last, column: it.column },
      };
      // Painless rounds a fraction that it adds to an integer.
      if (it.write !== 'read-modify-write' && Number.isInteger(amount) && it.type !== 'text' && it.type !== 'exotic')
        return update(owner, { script, upsert });
      const { _source } = await searchRequest(proxied, 'GET', pathOf('_doc', owner));
      return update(owner, {
        doc: { ...documentOf(it, amountIn(it, _source) + amount), ...last },
        doc_as_upsert: true,
      });
    },
    touch: (owner) => update(owner, { doc: { updated: new Date() } }),
    close: () => {},
  };
}

/** An account is an object. A `variant` has gzip, and `other-database` a directory for each account. */
export async function s3(it: Case, direct: string, proxied: string): Promise<Handler> {
  const root = `/lab/case-${randomUUID().replace(/\d/g, 'x')}`;
  const isGzip = it.place === 'variant';
  const pathOf = (owner: string): string =>
    encodeURI(
      `${root}/${it.table}/${owner}${it.place === 'other-database' ? '/state' : ''}.json${isGzip ? '.gz' : ''}`,
    );
  const put = async (url: string, owner: string, document: object): Promise<void> => {
    const text = JSON.stringify(document);
    const { ok, status } = await s3Request(url, 'PUT', pathOf(owner), isGzip ? gzipSync(text) : text);
    if (!ok) throw new Error(`PutObject failed with ${status}`);
  };
  const get = async (owner: string): Promise<Record<string, unknown> | undefined> => {
    const response = await s3Request(proxied, 'GET', pathOf(owner));
    const body = Buffer.from(await response.arrayBuffer());
    return response.ok ? JSON.parse(String(isGzip ? gunzipSync(body) : body)) : undefined;
  };
  for (let n = 1; n <= Math.min(it.size, OBJECTS_MAX); n++) await put(direct, `c${n}`, documentOf(it, it.opening));
  return {
    async claim(id) {
      const path = `${root}/${it.inbox}/${id}`;
      return !(await s3Request(proxied, 'HEAD', path)).ok && (await s3Request(proxied, 'PUT', path, '')).ok;
    },
    async credit(owner, amount, id) {
      const last = it.hasLastOrder ? { last_order: id } : {};
      if (it.write === 'append') return put(proxied, randomUUID(), { name: owner, ...documentOf(it, amount), ...last });
      const old = await get(owner);
      return put(proxied, owner, { ...old, ...documentOf(it, amountIn(it, old) + amount), ...last });
    },
    async touch(owner) {
      const old = await get(owner);
      if (old !== undefined) await put(proxied, owner, { ...old, updated: new Date() });
    },
    close: () => {},
  };
}
