/** Which objects a request reads or replaces, and whether they exist. */
import type { HttpRequest } from '../../protocols/http-api.ts';
import { percentDecoded } from '../../protocols/http-readings.ts';
import type { Census } from '../existing/census.ts';
import type { Guard, GuardContext } from '../existing/guard.ts';
import { type Catalog, type Intent, OverwriteGuard } from '../existing/overwrite-guard.ts';
import type { Login } from '../store.ts';
import { callOf } from './api.ts';
import { type Client, connect } from './client.ts';
import { patternOf } from './objects.ts';

const LISTED_MAX = 10_000;
const BUCKETS_MAX = 100;
/** The parameters of a GET that returns the object itself, and not its tags or its ACL. */
const OF_CONTENT = /^(x-id|x-amz-.*|response-.*|AWSAccessKeyId|Signature|Expires)$/i;
const FORM_KEY = /; *name="?key"?\r\n(?:.+\r\n)*\r\n(.*)/i;

export async function openGuard(login: Login, context: GuardContext): Promise<Guard> {
  const client = await connect(login);
  if (!(await listNames(client, context.census).catch(() => false))) context.census.isComplete = false;
  const catalog: Catalog = {
    unit: 'object',
    container: 'bucket or prefix',
    intentsOf,
    lookUp: (objects) =>
      Promise.all(
        objects.map(async ({ name }) => {
          const found = await client.head(name);
          return found && { version: found.etag, isNew: found.modifiedAtMs > client.connectedAtMs };
        }),
      ),
    close: () => client.close(),
  };
  return new OverwriteGuard(catalog, login, context);
}

/** Returns whether it has seen them all. */
async function listNames(client: Client, census: Census): Promise<boolean> {
  const buckets = await client.buckets();
  let count = 0;
  for (const bucket of buckets.slice(0, BUCKETS_MAX)) {
    for await (const { path } of client.list(bucket, '')) {
      if (++count > LISTED_MAX) return false;
      census.add(path);
    }
  }
  // A server may list only the buckets that the user owns.
  return buckets.length > 0 && buckets.length <= BUCKETS_MAX;
}

function intentsOf(request: HttpRequest): Intent[] {
  const { method, query, headers, body } = request;
  const { kind, paths = [] } = callOf(request) ?? {};
  const all = (own: Intent['kind'], names = paths): Intent[] =>
    names.map((name) => ({ kind: own, name, collection: patternOf(name) }));
  if (kind === 'read') {
    const isContent = [...query.keys()].every((each) => OF_CONTENT.test(each)) && headers.get('range') !== 'bytes=0-0';
    return isContent ? all('read') : [];
  }
  // A rename is a copy and a delete.
  const source = /^\/?([^?]+)/.exec(headers.get('x-amz-copy-source') ?? '')?.[1];
  const copied = all('read', source === undefined ? [] : [percentDecoded(source)]);
  // Clients write the marker of a directory again for each file in it.
  const isMarker = kind === 'set' && paths[0]!.endsWith('/');
  if (kind !== undefined) return [...copied, ...all(isMarker ? 'update' : 'replace')];
  const key = method === 'POST' ? FORM_KEY.exec(String(body))?.[1] : undefined;
  return key === undefined || paths.length === 0 ? [] : all('replace', [`${paths[0]!.split('/')[0]}/${key}`]);
}
