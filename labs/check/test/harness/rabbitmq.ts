// One RabbitMQ for many checks. A start costs more CPU time than most checks, so each gets a virtual host of this one.

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { startServer } from '@mqlab/bench/common/programs/start-server.ts';
import { epmdCommand, findRabbitmq } from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { serverCommand } from '../../service/brokers/rabbitmq/server.ts';

export const TEST_USER = { name: 'app', password: 'k9/Tq@w2-secret' };
const EXPORT_ATTEMPTS = 3;

export interface SharedRabbitmq {
  /** The URL of a virtual host that has not been used, for `--broker`. */
  nextUrl(): string;
  /** What `rabbitmqctl export_definitions` writes. */
  exportDefinitions(): Promise<string>;
  stop(): Promise<void>;
}

export function whyNoRabbitmq(): string | null {
  const found = findRabbitmq();
  return found.isThere ? null : found.why;
}

/**
 * Starts the first `rabbitmq-server` on the PATH.
 * @param count How often `nextUrl` can be called. The virtual hosts are `test-0`, `test-1` and so on.
 * @param more Further definitions, such as `policies`.
 */
export async function startSharedRabbitmq(count: number, more: object = {}): Promise<SharedRabbitmq> {
  const [epmdPort, distPort, port] = (await freePorts(3)) as [number, number, number];
  const dataDir = scratchDirectory('rabbitmq');
  const { name: user, password } = TEST_USER;
  const vhosts = Array.from({ length: count }, (_, at) => `test-${at}`);
  const definitions = {
    ...more,
    users: [{ ...TEST_USER, tags: '' }],
    vhosts: vhosts.map((name) => ({ name })),
    permissions: vhosts.map((vhost) => ({ user, vhost, configure: '.*', write: '.*', read: '.*' })),
  };
  const file = join(dataDir, 'definitions.json');
  writeFileSync(file, JSON.stringify(definitions));
  const node = { name: 'mqlab@localhost', dataDir, homeDir: dataDir, port, distPort, epmdPort };
  const epmd = await startServer(epmdCommand(epmdPort));
  const command = serverCommand({ ...node, settings: [`load_definitions = ${file}`] });
  const server = await startServer(command);
  return {
    nextUrl() {
      if (vhosts.length === 0) throw new Error(`All ${count} virtual hosts have been used`);
      return `amqp://${user}:${encodeURIComponent(password)}@127.0.0.1:${port}/${vhosts.shift()}`;
    },
    async exportDefinitions() {
      const exported = join(mkdtempSync(join(dataDir, 'export-')), 'definitions.json');
      const env = { ...process.env, ...command.env, detached: '' };
      const control = join(dirname(command.command), 'rabbitmqctl');
      for (let attempt = 1; ; attempt++) {
        try {
          await promisify(execFile)(control, ['export_definitions', exported], { env });
          return readFileSync(exported, 'utf8');
        } catch (error) {
          // RabbitMQ 3.10 cannot export the parameter that it sets while any virtual host deletes an exchange.
          if (attempt === EXPORT_ATTEMPTS || !String(error).includes('runtime_parameter_definition')) throw error;
        }
      }
    },
    async stop() {
      await Promise.all([server.kill(), epmd.kill()]);
      removeScratch(dataDir);
    },
  };
}
