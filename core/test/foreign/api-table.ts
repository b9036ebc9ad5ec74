// Renders core/docs/apis.md from the handlers, the guards and proof.json, which records the API versions that each
// third-party client used in the test suites. api-table-run.ts does the I/O.
import type { Guard } from '../../broker/guards/guard.ts';
import type { AnyApi } from '../../rpc/request-codec.ts';
import { LIMITS } from './api-limits.ts';

/** Suite → client with its version → API key → versions. Each passing run of a suite replaces its entry. */
export interface Proof {
  readonly suites: Readonly<Record<string, SuiteProof>>;
}
export type SuiteProof = Readonly<Record<string, Readonly<Record<string, readonly number[]>>>>;

/** Client → versions, of one API over all suites. */
export function provenBy(proof: Proof, apiKey: number): ReadonlyMap<string, readonly number[]> {
  const found = new Map<string, Set<number>>();
  for (const suite of Object.values(proof.suites)) {
    for (const [client, apis] of Object.entries(suite)) {
      const versions = apis[apiKey];
      if (versions === undefined) continue;
      const known = found.get(client) ?? new Set();
      for (const version of versions) known.add(version);
      found.set(client, known);
    }
  }
  const sorted = [...found].map(([client, versions]): [string, number[]] => [
    client,
    [...versions].sort((a, b) => a - b),
  ]);
  return new Map(sorted.sort(([a], [b]) => (a < b ? -1 : 1)));
}

export interface Guards {
  readonly atBrokers: readonly Guard[];
  readonly atControllers: readonly Guard[];
}

/** `served` holds the API keys of brokers, and `ofControllers` those of controller listeners. */
export function renderTable(
  all: readonly AnyApi[],
  served: ReadonlySet<number>,
  ofControllers: ReadonlySet<number>,
  proof: Proof,
  { atBrokers, atControllers }: Guards,
): string {
  const sorted = [...all].sort((a, b) => a.key - b.key);
  const atBroker = sorted.filter(({ key }) => served.has(key));
  const missing = sorted.filter(({ key }) => !served.has(key) && !ofControllers.has(key));
  const rows = (apis: readonly AnyApi[], cells: (api: AnyApi) => readonly string[]): string =>
    apis.map((api) => `| ${[api.key, api.name, ...cells(api)].join(' | ')} |`).join('\n');
  const brokerRows = rows(atBroker, (api) => {
    const isWider = api.advertisedVersionMin < api.request.versionMin;
    return [rangeOf(api) + (isWider ? ` (advertised from ${api.advertisedVersionMin})` : ''), LIMITS[api.name] ?? ''];
  });
  const aclRows = rows(atBroker, (api) => [needsOf(guardOf(atBrokers, api).needs), guardOf(atBrokers, api).note]);
  const controllerRows = rows(
    sorted.filter(({ key }) => ofControllers.has(key)),
    (api) => [rangeOf(api), needsOf(guardOf(atControllers, api).needs)],
  );
  const clientRows = rows(atBroker, (api) => [
    [...provenBy(proof, api.key)].map(([client, versions]) => `${client}: ${ranges(versions)}`).join('; '),
  ]);
  return `# Kafka APIs

This page lists the Kafka protocol APIs that mqlab implements. \`npm run api-table\` generates it from the request
handlers and from test runs.

- [Broker APIs](#broker-apis)
- [Unsupported APIs](#unsupported-apis)
- [Required ACLs](#required-acls)
- [Controller APIs](#controller-apis)
- [Tested clients](#tested-clients)

## Broker APIs

| Key | API | Versions | Notes |
|---:|---|---|---|
${brokerRows}

## Unsupported APIs

| Keys | Purpose |
|---|---|
| 4–7 | ZooKeeper-era controller requests, which Kafka 4 removed |
| 80–82 | Dynamic quorum membership (KIP-853) |
| 88–89 | Streams groups (KIP-1071) |
${missing.map(({ key, name }) => `| ${key} | ${name} |\n`).join('')}
## Required ACLs

If \`authorizer.class.name\` is set, a client needs these operations on the resources in its request. Otherwise every
request is allowed. A test sends each request without any ACL, and then with exactly these.

| Key | API | Operation on resource | Notes |
|---:|---|---|---|
${aclRows}

## Controller APIs

Controller listeners serve other nodes, tools that use \`--bootstrap-controller\`, and requests that brokers forward.

| Key | API | Versions | Operation on resource |
|---:|---|---|---|
${controllerRows}

## Tested clients

Each third-party client is listed with the API versions that it used in passing test suites. "Kafka’s message classes"
are Apache Kafka's own codecs. \`npm run differential\` uses them to send the same requests to mqlab and to Apache Kafka,
and fails on any difference that is not explained in \`core/test/differential/known.ts\`.

| Key | API | Clients and versions |
|---:|---|---|
${clientRows}
`;
}

/** A later guard overrides an earlier one. */
function guardOf(guards: readonly Guard[], { key, name }: AnyApi): Guard {
  const guard = guards.findLast(({ api }) => api.key === key);
  if (guard === undefined) throw new Error(`${name} has no guard`);
  return guard;
}

function needsOf(needs: Guard['needs']): string {
  return needs.length === 0 ? 'none' : needs.map((need) => need.replace(' ', ' on ')).join(', ');
}

export function keysOf(handlers: readonly { readonly api: AnyApi }[]): ReadonlySet<number> {
  return new Set(handlers.map(({ api }) => api.key));
}

function rangeOf({ request }: AnyApi): string {
  return ranges(Array.from({ length: request.versionMax - request.versionMin + 1 }, (_, i) => request.versionMin + i));
}

/** 0, 1, 2, 5 → `0–2 5`. */
export function ranges(versions: readonly number[]): string {
  const out: string[] = [];
  for (let from = 0; from < versions.length; ) {
    let to = from;
    while (versions[to + 1] === versions[to]! + 1) to++;
    out.push(to === from ? `${versions[from]}` : `${versions[from]}–${versions[to]}`);
    from = to + 1;
  }
  return out.join(' ');
}
