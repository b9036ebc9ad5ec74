/**
 * Starts a Trogdor coordinator and its agents for a test.
 *
 * Invariant: they start only in a network namespace that has nothing but loopback. Trogdor listens on all interfaces,
 * has no authentication, and can run commands.
 */
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type RunningServer, startServer } from '../../../common/programs/start-server.ts';
import { QUICK_JVM } from '../../../common/toolchains/jvm.ts';
import { type TrogdorRole, trogdorArgs, trogdorJars } from '../../../internal/peers/trogdor/install.ts';

interface RunningTrogdor {
  readonly url: string;
  readonly coordinator: RunningServer;
  readonly agents: readonly RunningServer[];
}

/** The namespace is empty, so every port is free. */
const COORDINATOR_PORT = 8889;
const FIRST_AGENT_PORT = 8890;

export async function startTrogdor(directory: string, names: readonly string[]): Promise<RunningTrogdor> {
  if (Object.keys(networkInterfaces()).join() !== 'lo') throw new Error('Start Trogdor only under `unshare -rn`');
  const jars = trogdorJars();
  if ('missing' in jars) throw new Error(jars.missing);
  const hostname = '127.0.0.1';
  const nodes = {
    coordinator: { hostname, 'trogdor.coordinator.port': COORDINATOR_PORT },
    ...Object.fromEntries(names.map((name, at) => [name, { hostname, 'trogdor.agent.port': FIRST_AGENT_PORT + at }])),
  };
  const configFile = join(directory, 'trogdor.conf');
  writeFileSync(configFile, JSON.stringify({ platform: 'org.apache.kafka.trogdor.basic.BasicPlatform', nodes }));
  const start = (role: TrogdorRole, node: string): Promise<RunningServer> =>
    startServer({
      name: `Trogdor ${node}`,
      command: 'java',
      args: [
        ...['-Xms128m', '-Xmx512m', ...QUICK_JVM],
        `-Dorg.slf4j.simpleLogger.log.org.apache.kafka.trogdor.rest.JsonRestServer=info`,
        ...trogdorArgs(jars.classpath, role, configFile, node),
      ],
      ready: { line: /REST server listening/ },
      startMsMax: 120_000,
      stopMsMax: 0,
    });
  const [coordinator, ...agents] = await Promise.all([
    start('coordinator', 'coordinator'),
    ...names.map((name) => start('agent', name)),
  ]);
  return { url: `http://${hostname}:${COORDINATOR_PORT}`, coordinator, agents };
}
