// Starts one RabbitMQ node on loopback. It has a separate node name, cookie, Erlang port mapper, configuration and data
// directory, so it does not affect an installed service. A restart on the same directory is the same node on other
// ports.

import { existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { howToInstall } from '../../../common/programs/install-advice.ts';
import { findProgram } from '../../../common/programs/start.ts';
import { type ServerCommand, startServers } from '../../../common/programs/start-server.ts';
import type { Found, RunningPeer } from '../peer.ts';

/** Debian's script on the PATH is a wrapper that switches the user, and a user may not have it on the PATH. */
const [debianWrapper, debianScript] = ['/usr/sbin/rabbitmq-server', '/usr/lib/rabbitmq/bin/rabbitmq-server'];
const nodeName = 'mqlab@localhost';
const startMsMax = 120_000;
const stopMsMax = 20_000;

export function findRabbitmq(): Found {
  const server = serverScript();
  if (server === null) return { isThere: false, why: `RabbitMQ is not installed (${howToInstall('rabbitmq')})` };
  // The scripts are symbolic links into a versioned directory.
  const version = /rabbitmq_server-([\w.-]+)/.exec(realpathSync(server))?.[1];
  return { isThere: true, version: version ?? 'unknown' };
}

/** Nodes of one cluster share the port mapper, and share the cookie through `homeDir`. */
export interface RabbitmqNode {
  readonly name: string;
  readonly dataDir: string;
  readonly homeDir: string;
  readonly port: number;
  readonly distPort: number;
  readonly epmdPort: number;
  /** Configuration lines in addition to the listener and logging. */
  readonly settings?: readonly string[];
}

const limits = { startMsMax, stopMsMax };

export async function startRabbitmq(dataDir: string): Promise<RunningPeer> {
  const [epmdPort, distPort, port] = (await freePorts(3)) as [number, number, number];
  const node = nodeCommand({ name: nodeName, dataDir, homeDir: dataDir, port, distPort, epmdPort });
  const servers = await startServers([epmdCommand(epmdPort), node]);
  return { address: `127.0.0.1:${port}`, ...servers };
}

/** Runs the port mapper in the foreground. Otherwise the node would start one that outlives it. */
export function epmdCommand(port: number): ServerCommand {
  const args = ['-port', `${port}`, '-address', '127.0.0.1'];
  return { ...limits, name: "RabbitMQ's port mapper", command: epmd(), args, ready: { ports: [port] } };
}

/** Writes the node's configuration and returns its command. */
export function nodeCommand(node: RabbitmqNode): ServerCommand {
  const { name, dataDir, homeDir, port, distPort, epmdPort, settings = [] } = node;
  const server = serverScript();
  if (server === null) throw new Error('RabbitMQ is not installed');
  const at = (file: string): string => join(dataDir, file);
  const lines = [
    `listeners.tcp.1 = 127.0.0.1:${port}`,
    'log.console = true',
    'log.console.level = warning',
    'log.file = false',
    ...settings,
  ];
  mkdirSync(dataDir, { recursive: true });
  writeFileSync(at('rabbitmq.conf'), `${lines.join('\n')}\n`);
  writeFileSync(at('enabled_plugins'), '[].\n');
  return {
    ...limits,
    name: 'RabbitMQ',
    command: server,
    args: [],
    env: {
      HOME: homeDir,
      // Windows keeps the cookie and the defaults of the other paths here.
      ...(process.platform === 'win32' && { USERPROFILE: homeDir, RABBITMQ_BASE: dataDir }),
      RABBITMQ_NODENAME: name,
      RABBITMQ_DIST_PORT: `${distPort}`,
      RABBITMQ_CONF_ENV_FILE: at('none.conf'),
      RABBITMQ_CONFIG_FILE: at('rabbitmq.conf'),
      RABBITMQ_ADVANCED_CONFIG_FILE: at('advanced.config'),
      RABBITMQ_ENABLED_PLUGINS_FILE: at('enabled_plugins'),
      RABBITMQ_MNESIA_BASE: at('mnesia'),
      RABBITMQ_LOG_BASE: at('log'),
      RABBITMQ_PID_FILE: at('pid'),
      // Inherited values could open further ports.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '',
      RABBITMQ_ENABLED_PLUGINS: '',
      // Also for rabbitmqctl, and for the short-lived node with which the server looks for its port mapper.
      ERL_AFLAGS: '-kernel inet_dist_use_interface {127,0,0,1}',
      ERL_EPMD_PORT: `${epmdPort}`,
      ERL_EPMD_ADDRESS: '127.0.0.1',
      // Makes the script exec the node, so that there is one process and it receives SIGTERM.
      detached: 'true',
    },
    ready: { ports: [port] },
  };
}

/** A symbolic link is not resolved, because conda-forge's wrapper looks at the name under which it runs. */
function serverScript(): string | null {
  const onPath = findProgram('rabbitmq-server');
  const first = onPath === undefined ? [debianScript, ...windowsScripts()].find(existsSync) : resolve(onPath);
  if (first === undefined) return null;
  const isDebian = [debianScript, debianWrapper].every((path) => existsSync(path));
  return isDebian && realpathSync(first) === realpathSync(debianWrapper) ? debianScript : first;
}

/** The installers for Windows do not change the PATH. */
function windowsScripts(): string[] {
  const { ProgramFiles } = process.env;
  if (ProgramFiles === undefined) return [];
  return entriesOf(join(ProgramFiles, 'RabbitMQ Server'), 'rabbitmq_server-').map((each) =>
    join(each, 'sbin', 'rabbitmq-server.bat'),
  );
}

function epmd(): string {
  const { ERLANG_HOME, ProgramFiles = '' } = process.env;
  if (process.platform !== 'win32' || findProgram('epmd') !== undefined) return 'epmd';
  const [runtime] = entriesOf(ERLANG_HOME ?? join(ProgramFiles, 'Erlang OTP'), 'erts-');
  return runtime === undefined ? 'epmd' : join(runtime, 'bin', 'epmd.exe');
}

/** The newest version comes first. */
function entriesOf(directory: string, prefix: string): string[] {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => name.startsWith(prefix))
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .map((name) => join(directory, name));
}
