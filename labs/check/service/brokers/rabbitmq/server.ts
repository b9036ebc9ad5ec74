/** The RabbitMQ that `--broker rabbitmq` starts in a temporary directory. It keeps its port across a restart. */

import { registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import { type RunningServer, type ServerCommand, startServer } from '@mqlab/bench/common/programs/start-server.ts';
import {
  epmdCommand,
  findRabbitmq,
  nodeCommand,
  type RabbitmqNode,
} from '@mqlab/bench/internal/peers/rabbitmq/server.ts';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { CheckSetupError } from '../../result.ts';
import { GUEST } from './address.ts';
import type { Site } from './virtual-host.ts';

const OUTPUT_LINES_SHOWN = 15;
/** A start takes about 10 s of CPU time, which a busy CI runner spreads over minutes. */
const SERVER_START_MS_MAX = 300_000;
const notInstalled = (): string =>
  `--broker rabbitmq: rabbitmq-server is not on the PATH. Install it (${howToInstall('rabbitmq')}), or give a test server as --broker amqp://USER:PASSWORD@HOST:PORT/VHOST.`;

export interface OwnServer extends Site {
  /** A clean shutdown, and a start on the same data. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** The command of a node that shares the machine with a check. */
export function serverCommand(node: RabbitmqNode): ServerCommand {
  const command = nodeCommand(node);
  // By default, every node binds its busiest scheduler to the first core, even if another core is idle.
  const env = { ...command.env, RABBITMQ_SCHEDULER_BIND_TYPE: 'u' };
  return { ...command, env, cwd: node.dataDir, startMsMax: SERVER_START_MS_MAX };
}

/** @throws CheckSetupError */
export async function startOwnServer(): Promise<OwnServer> {
  if (!findRabbitmq().isThere) throw new CheckSetupError(notInstalled());
  const [epmdPort, distPort, port] = (await freePorts(3)) as [number, number, number];
  const dataDir = scratchDirectory('rabbitmq');
  const started: Promise<RunningServer>[] = [];
  let isStopped = false;
  const start = (command: ServerCommand): Promise<RunningServer> => {
    if (isStopped) throw new Error('The check was interrupted');
    started.push(startServer(command));
    return started.at(-1)!;
  };
  const cleanup = registerCleanup({
    async run() {
      isStopped = true;
      await Promise.allSettled(started.map(async (each) => (await each).kill()));
      removeScratch(dataDir);
    },
    leftovers: () => `Delete ${dataDir}.`,
  });
  try {
    const node = { name: 'mqlab@localhost', dataDir, homeDir: dataDir, port, distPort, epmdPort };
    const command = serverCommand(node);
    await start(epmdCommand(epmdPort));
    let running = await start(command);
    const restart = async (): Promise<void> => {
      await running.stop();
      running = await start(command).catch((error: Error) => Promise.reject(failureOf(error)));
    };
    return { address: { ...GUEST, host: '127.0.0.1', port }, restart, stop: cleanup.run };
  } catch (error) {
    await cleanup.run();
    throw failureOf(error as Error);
  }
}

function failureOf({ message }: Error): CheckSetupError {
  const [first, ...output] = message.split('\n');
  return new CheckSetupError([`--broker rabbitmq: ${first}`, ...output.slice(-OUTPUT_LINES_SHOWN)].join('\n'));
}
