// A real Apache Kafka (KRaft, broker and controller in one process) from the jars that java/pom.xml names, to be asked the same questions.
// The caller ends it; it is killed with its parent in any case.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kafkaClasspath } from './java.ts';

const startMsMax = 180_000;
/** Any 16 bytes in base64url. */
const clusterId = 'bXFsYWItZGlmZmVyZW50aQ';

export interface ApacheKafka {
  readonly bootstrap: string;
  readonly dataDir: string;
  /** A clean end. */
  stop(): Promise<void>;
  /** SIGKILL. */
  kill(): Promise<void>;
  /** Starts it again after `stop` or `kill`. A data directory that was deleted is formatted first. */
  restart(): Promise<void>;
  dispose(): Promise<void>;
}

/** `folder`: a data folder that is there already, and has its meta.properties; a copy of it is used. */
export async function startApacheKafka(
  set: Readonly<Record<string, string | number | boolean>>,
  folder?: string,
  ports?: { readonly port: number; readonly controllerPort: number },
): Promise<ApacheKafka> {
  const at = kafkaClasspath();
  if ('missing' in at) throw new Error(at.missing);
  const dir = mkdtempSync(join(tmpdir(), 'mqlab-kafka-'));
  const dataDir = join(dir, 'data');
  const { port, controllerPort } = ports ?? { port: await freePort(), controllerPort: await freePort() };
  const properties = join(dir, 'server.properties');
  const settings = {
    'process.roles': 'broker,controller',
    'controller.quorum.voters': `${set['node.id'] ?? 1}@127.0.0.1:${controllerPort}`,
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': dataDir,
    'node.id': 1,
    ...set,
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  writeFileSync(properties, `${lines.join('\n')}\n`);
  const jvm = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
  const run = (level: string) => [...jvm, `-Dorg.slf4j.simpleLogger.defaultLogLevel=${level}`, '-cp', at.classpath];
  if (folder !== undefined) cpSync(folder, dataDir, { recursive: true });
  let child: ChildProcess | undefined;
  const kill = (): void => void child?.kill('SIGKILL');
  process.once('exit', kill);
  const start = (): Promise<void> => {
    if (!existsSync(dataDir)) {
      const format = ['-Xmx128m', ...run('warn'), 'kafka.tools.StorageTool', 'format'];
      const formatted = spawnSync('java', [...format, '-t', clusterId, '-c', properties], { encoding: 'utf8' });
      if (formatted.status !== 0) throw new Error(`not formatted: ${formatted.stdout}${formatted.stderr}`);
    }
    child = spawn('java', ['-Xms128m', '-Xmx512m', ...run('info'), 'kafka.Kafka', properties], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    return started(child);
  };
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'close');
    child.kill(signal);
    await ended;
  };
  await start();
  return {
    bootstrap: `127.0.0.1:${port}`,
    dataDir,
    stop: () => end('SIGTERM'),
    kill: () => end('SIGKILL'),
    restart: start,
    dispose: async () => {
      await end('SIGKILL');
      process.off('exit', kill);
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

function started(child: ChildProcess): Promise<void> {
  let log = '';
  return new Promise<void>((resolve, reject) => {
    const timer = setTimeout(() => fail(`nothing within ${startMsMax} ms`), startMsMax);
    const fail = (why: string): void => {
      clearTimeout(timer);
      reject(new Error(`Apache Kafka did not start: ${why}\n${log.slice(-3000)}`));
    };
    child.once('close', (code) => fail(`exit ${code}`));
    child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      log = (log + text).slice(-20_000);
      if (!text.includes('Kafka Server started')) return;
      clearTimeout(timer);
      resolve();
    });
  });
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });
}
