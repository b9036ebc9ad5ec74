/**
 * Builds and runs the third-party clients of the Schema Registry.
 *
 * Each program gets the arguments BOOTSTRAP REGISTRY_URL SCHEMA_DIRECTORY DESCRIPTOR_FILE. It reads an order as a line
 * of JSON, writes it to the topic of each format, and prints `written`. It then reads a line with the number of records
 * in each topic, consumes them, and prints `TOPIC JSON` for each.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buildOnce, cachePath, type Missing, runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { goBinaries } from '@mqlab/bench/common/toolchains/go.ts';
import { javaApplication } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { pythonEnvironment } from '@mqlab/bench/common/toolchains/python.ts';

type Built = { readonly command: readonly string[] } | Missing;

const INSTALL_MS_MAX = 600_000;
const RUN_MS_MAX = 150_000;
const JVM = ['-Xmx256m', ...QUICK_JVM];
const at = (path: string): string => join(import.meta.dirname, path);

export const SCHEMAS = at('schemas');

export const CLIENTS = {
  async python(): Promise<Built> {
    const built = await pythonEnvironment(at('python/requirements.txt'));
    return 'missing' in built ? built : { command: [built.python, '-B', at('python/client.py')] };
  },
  async go(): Promise<Built> {
    const built = await goBinaries(at('go'));
    return 'missing' in built ? built : { command: [join(built.directory, 'registry')] };
  },
  async java(): Promise<Built> {
    const built = await javaApplication(at('java'));
    return 'missing' in built ? built : { command: ['java', ...JVM, '-cp', built.classpath, 'ApicurioClient'] };
  },
  /** The package depends on the SDKs of three clouds, so it is not among the workspace's dependencies. */
  async node(): Promise<Built> {
    const directory = cachePath('npm', [readFileSync(at('node/package.json'), 'utf8')]);
    const missing = await buildOnce(directory, async (partial) => {
      cpSync(at('node/package.json'), join(partial, 'package.json'));
      const args = ['install', '--prefix', partial, '--ignore-scripts', '--no-audit', '--prefer-offline'];
      const { code, text } = await runTool('npm', args, INSTALL_MS_MAX, partial);
      return code === 0 ? undefined : { missing: `npm install failed: ${text.trim().slice(-300)}` };
    });
    return missing ?? { command: [process.execPath, at('node/client.mjs'), directory] };
  },
};

interface RunningClient {
  write(order: object): Promise<void>;
  read(counts: Readonly<Record<string, number>>): Promise<{ topic: string; order: Record<string, unknown> }[]>;
  kill(): void;
}

export function startClient([program, ...args]: readonly string[]): RunningClient {
  const child = spawn(program!, args, { timeout: RUN_MS_MAX, killSignal: 'SIGKILL' });
  const closed = once(child, 'close');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => void (stderr = (stderr + text).slice(-6000)));
  const checkExit = async (): Promise<void> => {
    const [code, signal] = await closed;
    if (code !== 0) throw new Error(`${program} exited with ${code ?? signal}:\n${stderr}`);
  };
  return {
    async write(order) {
      child.stdin.write(`${JSON.stringify(order)}\n`);
      if ((await lines.next()).value !== 'written') await checkExit();
    },
    async read(counts) {
      child.stdin.end(`${JSON.stringify(counts)}\n`);
      const records = [];
      for await (const line of lines) {
        const [topic, json] = line.split(/ (.*)/);
        records.push({ topic: topic!, order: JSON.parse(json!) });
      }
      await checkExit();
      return records;
    },
    kill: () => void child.kill('SIGKILL'),
  };
}
