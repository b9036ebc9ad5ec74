/**
 * Three Apache Kafka brokers, each in a network namespace behind a link that is rate-limited in both directions.
 *
 * Invariant: the caller runs in its own network and mount namespace (`unshare`). The links, routes and mounts are
 * invisible to the rest of the machine, and disappear with the processes.
 */
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type RunningServer, startServer } from '../../common/programs/start-server.ts';
import { formatStorage, propertiesText, SMALL_JVM, STARTED, serverArgs } from '../../internal/peers/kafka/node.ts';

interface LimitedCluster {
  readonly bootstrap: string;
  /** Shuts the broker down and deletes its data. Broker 1 is the only controller and must stay up. */
  destroy(id: number): Promise<void>;
  start(id: number): Promise<void>;
  stop(): Promise<void>;
}

const IDS = [1, 2, 3];
/** A default fetch of 1 MiB per partition would occupy a slow link for seconds. */
export const FETCH_BYTES = 131_072;

const hostOf = (id: number): string => `10.77.${id}.2`;

function run(command: string): void {
  const [program, ...args] = command.split(' ');
  execFileSync(program!, args, { stdio: 'pipe' });
}

function createLinks(bytesPerSecond: number): void {
  if (Object.keys(networkInterfaces()).length > 0) throw new Error('Expected to run in an empty network namespace');
  // `ip netns` keeps its names in /run.
  run('mount -t tmpfs tmpfs /run');
  run('ip link set lo up');
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  const limit = `root tbf rate ${bytesPerSecond * 8}bit burst 64kb latency 100ms`;
  for (const id of IDS) {
    run(`ip netns add b${id}`);
    run(`ip link add to${id} type veth peer name eth0 netns b${id}`);
    run(`ip addr add 10.77.${id}.1/24 dev to${id}`);
    run(`ip link set to${id} up`);
    run(`ip -n b${id} addr add ${hostOf(id)}/24 dev eth0`);
    run(`ip -n b${id} link set eth0 up`);
    run(`ip -n b${id} link set lo up`);
    run(`ip -n b${id} route add default via 10.77.${id}.1`);
    run(`tc qdisc add dev to${id} ${limit}`);
    run(`tc -n b${id} qdisc add dev eth0 ${limit}`);
  }
}

export async function startLimitedCluster(directory: string, bytesPerSecond: number): Promise<LimitedCluster> {
  createLinks(bytesPerSecond);
  const running = new Map<number, RunningServer>();
  const start = async (id: number): Promise<void> => {
    const [config, logs] = [join(directory, `${id}.properties`), join(directory, `${id}`)];
    const settings = {
      'process.roles': id === 1 ? 'broker,controller' : 'broker',
      'node.id': id,
      'controller.quorum.voters': `1@${hostOf(1)}:9093`,
      listeners: `PLAINTEXT://${hostOf(id)}:9092${id === 1 ? `,CONTROLLER://${hostOf(1)}:9093` : ''}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'log.dirs': logs,
      'replica.fetch.max.bytes': FETCH_BYTES,
      'auto.leader.rebalance.enable': false,
    };
    writeFileSync(config, propertiesText(settings));
    formatStorage(config, logs);
    const server = await startServer({
      name: `Apache Kafka node ${id}`,
      command: 'ip',
      args: ['netns', 'exec', `b${id}`, 'java', ...serverArgs(config, SMALL_JVM, 'warn')],
      ready: { line: new RegExp(STARTED) },
      startMsMax: 120_000,
      stopMsMax: 30_000,
    });
    running.set(id, server);
  };
  await Promise.all(IDS.map(start));
  return {
    bootstrap: `${hostOf(1)}:9092`,
    start,
    async destroy(id) {
      await running.get(id)?.stop();
      rmSync(join(directory, `${id}`), { recursive: true });
    },
    stop: async () => void (await Promise.all([...running.values()].map((server) => server.kill()))),
  };
}
