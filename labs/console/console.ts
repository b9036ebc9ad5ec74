/** Starts the console. It connects the cluster monitor, the HTTP server and the change handler. */
import { randomBytes } from 'node:crypto';
import { PROMETHEUS_TYPE, prometheusText } from '@mqlab/core/broker/telemetry/prometheus-text.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import { hasCredentials } from '@mqlab/core/client/client-security.ts';
import { isLoopback } from '@mqlab/core/ports/loopback.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { ClusterMonitor, MONITOR_SETTINGS } from '../kit/monitor/cluster-monitor.ts';
import { Changes } from './changes/changes.ts';
import { ChangeError } from './changes/plans.ts';
import { recordSender } from './changes/send-record.ts';
import { consoleMetrics } from './console-metrics.ts';
import { Query, QueryError, RECORD_FIELDS, recordQueryOf } from './http/query.ts';
import { type ConsoleServer, type HttpResponse, type Route, serve } from './http/server.ts';
import { groupRows, groupView, overviewOf, topicRows, topicView, transactionViews } from './make-views.ts';
import { pageFiles } from './page-files.ts';
import { findRecords, readRecord } from './records/find-records.ts';
import type { Reading } from './records/read-range.ts';
import { Study } from './study.ts';

/** Client configurations by client type, because each type accepts different settings. */
interface ClientSettings {
  readonly admin: Readonly<Record<string, string>> & { readonly 'bootstrap.servers': string };
  readonly consumer: Readonly<Record<string, string>>;
  readonly producer: Readonly<Record<string, string>>;
}

interface ConsoleOptions {
  readonly clients: ClientSettings;
  readonly host: string;
  readonly port: number;
  /** The access token. If it is null, a console with credentials or on a public address generates one. */
  readonly token: string | null;
  readonly intervalMs: number;
  readonly allowsChanges: boolean;
  /** The report directory, for links to the study guide. */
  readonly reports: string;
  readonly log: (line: string) => void;
  /** The clock, in ms since the epoch. Tests replace it. */
  readonly now?: () => number;
}

export interface RunningConsole {
  /** Includes the token, if there is one. */
  readonly url: string;
  readonly watch: ClusterMonitor;
  close(): Promise<void>;
}

/** What the page displays of a field. It saves the whole value. */
const RECORD_BYTES_MAX = 1 << 20;

export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { clients, host, port, intervalMs, log, now = Date.now } = options;
  const isOpen = isLoopback(host) && !hasCredentials(clients.admin);
  const token = options.token ?? (isOpen ? null : randomBytes(24).toString('hex'));
  const ports = realPorts();
  const admin = new Admin(ports, { 'client.id': 'mqlab-console', ...clients.admin });
  const watcher = new Admin(ports, { 'client.id': 'mqlab-console', ...clients.admin, ...MONITOR_SETTINGS });
  const watch = new ClusterMonitor(watcher, { intervalMs, now });
  const study = isLoopback(host) ? new Study(options.reports) : null;
  const sender = recordSender(ports, clients.producer);
  const changes = options.allowsChanges ? new Changes(admin, sender.send, log) : null;
  const reading = { ports, settings: clients.consumer };
  let server: ConsoleServer;
  try {
    const route = routesOf({ admin, watch, changes, study, reading, now, servers: clients.admin['bootstrap.servers'] });
    server = await serve({ host, port, token, files: await pageFiles(), route, statusOf });
  } catch (error) {
    await Promise.all([admin.close(), watcher.close()]);
    throw error;
  }
  const watching = watch.run();
  return {
    url: token === null ? server.url : `${server.url}?token=${token}`,
    watch,
    close: async () => {
      watch.stop();
      await Promise.all([server.close(), study?.close(), sender.close(), admin.close(), watcher.close()]);
      await watching;
    },
  };
}

interface Parts {
  readonly admin: Admin;
  readonly watch: ClusterMonitor;
  /** Null if changes are not allowed. */
  readonly changes: Changes | null;
  /** Null if the console listens on a non-loopback address, because the study guide is served only on loopback. */
  readonly study: Study | null;
  readonly reading: Omit<Reading, 'isolation'>;
  readonly servers: string;
  readonly now: () => number;
}

/** The maximum number of concurrent searches. */
const READS_MAX = 8;

function routesOf({ admin, watch, changes, study, reading, servers, now }: Parts): Route {
  const readingOf = (query: Query): Reading => ({
    ...reading,
    isolation: query.optional('committed') === null ? 'read_uncommitted' : 'read_committed',
  });
  let reads = 0;
  const inTurn = async (read: () => Promise<HttpResponse>): Promise<HttpResponse> => {
    if (reads >= READS_MAX)
      return { status: 503, body: { error: `${READS_MAX} searches are already running. Try again later.` } };
    reads++;
    return read().finally(() => reads--);
  };
  const name = (url: URL): string => new Query(url, ['name']).text('name');
  const gets: Readonly<Record<string, (url: URL) => Promise<HttpResponse> | HttpResponse>> = {
    '/api/overview': () => {
      const more = { servers, allowsChanges: changes !== null, hasStudy: study !== null, now: now() };
      return { body: { ...overviewOf(watch), ...more } };
    },
    '/api/topics': () => ({ body: topicRows(watch) }),
    '/api/groups': () => ({ body: groupRows(watch) }),
    '/api/topic': async (url) => found(await topicView(watch, admin, name(url)), `topic ${name(url)}`),
    '/api/group': (url) => found(groupView(watch, name(url)), `group ${name(url)}`),
    '/api/transactions': async () => ({ body: await transactionViews(watch, admin) }),
    '/api/records': async (url) => {
      const query = new Query(url, RECORD_FIELDS);
      const asked = recordQueryOf(query);
      return inTurn(async () => ({ body: await findRecords(admin, readingOf(query), asked) }));
    },
    '/api/record': async (url) => {
      const query = new Query(url, ['topic', 'partition', 'offset', 'whole']);
      const [partition, offset] = [query.whole('partition', null), query.whole('offset', null)];
      if (partition === null || offset === null) throw new QueryError('partition and offset are required');
      const place = { topic: query.text('topic'), partition, offset };
      const bytesMax = query.optional('whole') === null ? RECORD_BYTES_MAX : Infinity;
      const read = () => readRecord(admin, readingOf(query), place, bytesMax);
      return inTurn(async () => found(await read(), `record at offset ${offset}`));
    },
    '/api/changes': () => ({ body: changes?.notes ?? [] }),
    '/metrics': () => ({ type: PROMETHEUS_TYPE, body: prometheusText(consoleMetrics(watch)) }),
    '/study': async (url) => {
      const question = new Query(url, ['question']).text('question');
      if (study === null) return found(null, 'study guide (it is available only on a loopback address)');
      return { status: 302, headers: { location: await study.addressOf(question) }, body: '' };
    },
  };
  const posts: Readonly<Record<string, (allowed: Changes, body: unknown) => Promise<HttpResponse>>> = {
    '/api/plan': async (allowed, body) => ({ body: await allowed.plan(body) }),
    '/api/confirm': async (allowed, body) => {
      const { id, typed = null } = (body ?? {}) as { id?: unknown; typed?: unknown };
      if (typeof id !== 'string' || (typed !== null && typeof typed !== 'string'))
        throw new ChangeError('id and typed must be strings');
      return { body: await allowed.confirm(id, typed) };
    },
  };
  return (url, method, body) => {
    if (method === 'GET') return Object.hasOwn(gets, url.pathname) ? gets[url.pathname]!(url) : undefined;
    if (!Object.hasOwn(posts, url.pathname)) return undefined;
    if (changes !== null) return posts[url.pathname]!(changes, body);
    return { status: 403, body: { error: 'The console is read-only. Start it with --allow-changes.' } };
  };
}

function found(view: unknown, what: string): HttpResponse {
  return view === null ? { status: 404, body: { error: `Not found: ${what}` } } : { body: view };
}

const NOT_THERE = ['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND'];
const USER_ERRORS = [QueryError, ChangeError, SyntaxError];

function statusOf(error: unknown): number {
  if (USER_ERRORS.some((each) => error instanceof each)) return 400;
  if (error instanceof Error && error.name === 'UsageError') return 400;
  return error instanceof ClientError && NOT_THERE.includes(error.kind) ? 404 : 502;
}
