/** A temporary OpenSearch node for a test, on free loopback ports. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { isOnPath, pathOf, startServerProcess } from './server-process.ts';

/** OpenSearch does not run as root. */
const NOBODY = 65_534;
const JVM_OPTIONS = ['-Xms256m', '-Xmx1g', ...QUICK_JVM, '-Xlog:disable'];
/** HTTP, scripted updates, ingest pipelines and `_delete_by_query`. Each further module adds to the start. */
const MODULES = ['transport-netty4', 'lang-painless', 'reindex', 'ingest-common'];

/** The reason why no server can be started, or null. */
export function whyNoOpenSearch(): string | null {
  return isOnPath('opensearch')
    ? null
    : 'opensearch is not on the PATH. Run: micromamba create -p DIR -c conda-forge opensearch, and add DIR/bin to the PATH';
}

export async function startOpenSearch(): Promise<{ readonly url: string; stop(): Promise<void> }> {
  const program = pathOf('opensearch')!;
  const installed = dirname(dirname(realpathSync(program)));
  // The server writes to its home, so it gets a private one.
  const home = mkdtempSync(join(tmpdir(), 'mqlab-opensearch-'));
  for (const name of ['modules', 'plugins', 'logs', 'tmp']) mkdirSync(join(home, name));
  for (const name of ['config', ...MODULES.map((each) => `modules/${each}`)])
    cpSync(join(installed, name), join(home, name), { recursive: true });
  for (const name of ['bin', 'agent', 'lib']) symlinkSync(join(installed, name), join(home, name));
  const [port, transport] = await freePorts(2);
  const settings = {
    'discovery.type': 'single-node',
    'network.host': '127.0.0.1',
    'http.port': port,
    'transport.port': transport,
    'cluster.routing.allocation.disk.threshold_enabled': false,
  };
  writeFileSync(join(home, 'config/opensearch.yml'), JSON.stringify(settings));
  const isRoot = process.getuid?.() === 0;
  if (isRoot) execFileSync('chown', ['-RhP', String(NOBODY), home]);
  const jdk = [join(program, '../../lib/jvm'), join(installed, 'jdk')].find(existsSync) ?? process.env.JAVA_HOME;
  // The start script would first run two more JVMs, for the keystore and the options.
  const command = [
    ...[jdk === undefined ? 'java' : join(jdk, 'bin/java'), ...JVM_OPTIONS, '-javaagent:agent/opensearch-agent.jar'],
    ...[`-Djava.io.tmpdir=${home}/tmp`, `-Dopensearch.path.home=${home}`, `-Dopensearch.path.conf=${home}/config`],
    ...['-Dlog4j2.disable.jmx=true', '-cp', `${home}/lib/*`, 'org.opensearch.bootstrap.OpenSearch'],
  ];
  const env = { PATH: process.env.PATH, LC_ALL: 'C.UTF-8' };
  const options = { cwd: home, env, ...(isRoot && { uid: NOBODY, gid: NOBODY }) };
  const stop = await startServerProcess(command, '] started', home, options);
  const url = `http://127.0.0.1:${port}`;
  await fetch(`${url}/_cluster/health?wait_for_status=yellow`);
  return { url, stop };
}

/** Returns the JSON of the response, whatever its status. */
export async function searchRequest(url: string, method: string, path: string, body?: object | string) {
  const text = typeof body === 'object' ? JSON.stringify(body) : body;
  const response = await fetch(new URL(path, url), {
    method,
    headers: { 'content-type': 'application/json' },
    body: text,
  });
  return JSON.parse(await response.text());
}

export function bulkBody(lines: readonly object[]): string {
  return lines.map((each) => `${JSON.stringify(each)}\n`).join('');
}
