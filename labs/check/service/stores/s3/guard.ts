/** Which objects a request reads or replaces, and whether they exist. */
import type { HttpRequest } from '../../protocols/http-api.ts';
import { percentDecoded } from '../../protocols/http-readings.ts';
import type { Census } from '../existing/census.ts';
import type { Guard, GuardContext } from '../existing/guard.ts';
import { type Catalog, type Intent, OverwriteGuard } from '../existing/overwrite-guard.ts';
import type { Login } from '../store.ts';
import { callOf } from './api.ts';
import { Client } from './client.ts';
import { patternOf } from './objects.ts';

const LISTED_MAX = 10_000;
const BUCKETS_MAX = 100;
/** The parameters of a GET that returns the object itself, and not its tags or its ACL. */
const OF_CONTENT = /^(x-id|x-amz-.*|response-.*|AWSAccessKeyId|Signature|Expires)$/i;
/** The settings of a bucket that are known to leave its objects as they are. */
const KEEPS_OBJECTS =
  /^(acl|cors|encryption|logging|notification|ownershipControls|policy|publicAccessBlock|tagging|versioning|website)$/;
const FORM_KEY = /; *name="?key"?\r\n(?:.+\r\n)*\r\n(.*)/i;

export async function openGuard(login: Login, context: GuardContext): Promise<Guard> {
  const client = new Client(login);
  // Without a working login, the lookups fail, and the guard refuses what it cannot look up.
  await client.logIn().catch(() => {});
  const listed = await listNames(client, context.census).catch(() => undefined);
  if (!listed?.isComplete) context.census.isComplete = false;
  const filled = context.changes.atFirst(login.name, 'buckets', listed?.filled);
  const catalog: Catalog = {
    unit: 'object',
    container: 'bucket or prefix',
    intentsOf(request) {
      const bucket = bucketChangedBy(request);
      if (bucket !== undefined && filled?.has(bucket) !== false) {
        const reason = request.query.has('lifecycle')
          ? 'The service sent a change to its lifecycle rules, which can delete objects.'
          : `The service sent a ${request.method} request for the bucket.`;
        context.changes.noteUnknown({ store: login.name, name: bucket, unit: 'object' }, reason);
      }
      return intentsOf(request);
    },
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

/** Returns the buckets that have objects, or undefined if there are too many to list. */
async function listNames(
  client: Client,
  census: Census,
): Promise<{ filled: Set<string>; isComplete: boolean } | undefined> {
  const buckets = await client.buckets();
  const filled = new Set(buckets.slice(BUCKETS_MAX));
  let count = 0;
  for (const bucket of buckets.slice(0, BUCKETS_MAX)) {
    for await (const { path } of client.list(bucket, '')) {
      if (++count > LISTED_MAX) return undefined;
      filled.add(bucket);
      census.add(path);
    }
  }
  // A server may list only the buckets that the user owns.
  return { filled, isComplete: buckets.length > 0 && buckets.length <= BUCKETS_MAX };
}

/** The bucket whose objects a request may change without naming them. */
function bucketChangedBy(request: HttpRequest): string | undefined {
  const call = callOf(request);
  if (call === undefined || call.name !== undefined || !/^(PUT|DELETE)$/.test(request.method)) return undefined;
  return [...request.query.keys()].some((each) => KEEPS_OBJECTS.test(each)) ? undefined : call.path.split('/')[0];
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
