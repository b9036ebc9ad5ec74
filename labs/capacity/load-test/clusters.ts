/** The two kinds of cluster that a load test runs on: the user's, and one that it starts on this machine. */

import { statfsSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { createInterface } from 'node:readline/promises';
import { CLIENT_ID } from '@mqlab/bench/capacity/load-test/generator.ts';
import { LOCAL_BROKERS, localSystem, startLocalCluster } from '@mqlab/bench/capacity/load-test/local-cluster.ts';
import type { BrokerControl } from '@mqlab/bench/capacity/load-test/phases/broker-loss.ts';
import { readReplication } from '@mqlab/bench/capacity/load-test/phases/kill-safety.ts';
import { cpuBoundBroker, type TestedCluster } from '@mqlab/bench/capacity/load-test/result.ts';
import type { LoadTestOptions } from '@mqlab/bench/capacity/load-test/run.ts';
import { cacheBytes } from '@mqlab/bench/capacity/model/constraints.ts';
import type { Hardware, Question } from '@mqlab/bench/capacity/model/question.ts';
import { connectTo } from '@mqlab/bench/cleanup/cluster-resources.ts';
import { checkedTopicPrefix, TOPIC_PREFIX_DEFAULT } from '@mqlab/bench/cleanup/topic-prefix.ts';
import { readSpace } from '@mqlab/bench/write-limit/cluster-disks.ts';
import type { ClusterSpace } from '@mqlab/bench/write-limit/limit.ts';
import { clientSettings } from '@mqlab/core/cli/kit/client-options.ts';
import { checkedCommandConfig, commandSecurity } from '@mqlab/core/cli/kit/command-ports.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { warnIfUnreachable } from '@mqlab/core/cli/kit/unreachable.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { visible } from '@mqlab/core/cli/kit/visible.ts';
import { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { securedPorts } from '@mqlab/core/client/client-security.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { QuestionFlags } from '../input/question.ts';
import { counted } from '../text.ts';
import type { LoadTestFlags } from './flags.ts';
import { brokerToKill, killNotice, usersBroker } from './users-broker.ts';

export interface OpenCluster {
  readonly access: LoadTestOptions['access'];
  readonly tested: TestedCluster;
  /** One broker, for the prediction. */
  readonly hardware: Hardware;
  /** The page cache of one broker. */
  readonly cacheBytes: number;
  /** The broker that `--kill-broker` kills. */
  readonly broker: BrokerControl | null;
  /** Called when the warm-up is over. */
  readonly onWarm?: () => void;
  close(): Promise<void>;
}

/** What is known before anything is started or written. */
export interface Cluster {
  readonly title: string;
  readonly brokers: number;
  readonly space: ClusterSpace;
  /** How often the first step runs before it is judged. */
  warmUpsOf(stepSeconds: number): number;
  open(): Promise<OpenCluster>;
}

type Flags = QuestionFlags & LoadTestFlags;

const DESCRIBE_MS_MAX = 20_000;
/** A JVM that has just started is several times slower than it will be. */
const KAFKA_WARM_UP = { steps: 6, secondsMin: 90, secondsMax: 180 } as const;

async function confirm(bootstrap: string): Promise<void> {
  if (!process.stdin.isTTY) throw new UsageError(`Add --yes to write to ${bootstrap}, as stdin is not a terminal`);
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close the prompt without an answer.
  const closed = new Promise<string>((resolve) => reader.once('close', () => resolve('')));
  const answer = await Promise.race([reader.question('Start the load test? [y/N] ').catch(() => ''), closed]);
  reader.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new UsageError('The load test was not confirmed. Nothing was written');
}

/** The file may be that of an application. With its `client.id`, the test would use up the application's quota. */
async function spaceOf(flags: Flags): Promise<ClusterSpace> {
  const settings = clientSettings('admin', flags, { 'default.api.timeout.ms': String(DESCRIBE_MS_MAX) });
  const given = settings['client.id'] ?? CLIENT_ID;
  if (given !== CLIENT_ID) note(`The test uses the client.id ${CLIENT_ID}, not ${visible(given)} of --command-config.`);
  const calls = new AdminCalls(realPorts(), { ...settings, 'client.id': CLIENT_ID });
  const stopWatch = warnIfUnreachable(settings['bootstrap.servers']);
  try {
    return await readSpace(calls);
  } finally {
    stopWatch();
    calls.close();
  }
}

/** @throws UsageError if no broker can be killed without harm. */
async function announceKill(
  access: OpenCluster['access'],
  { killBroker: kill, startBroker: start }: Flags,
): Promise<Pick<OpenCluster, 'access' | 'broker'>> {
  if (typeof kill !== 'string' || start === undefined) return { access, broker: null };
  const calls = connectTo({ ...access, clientId: CLIENT_ID });
  const replication = await readReplication(calls).finally(() => calls.close());
  const chosen = brokerToKill(replication);
  note(killNotice(chosen, { kill, start }));
  // The topics must be deleted even if the only bootstrap server does not come back.
  const survivor = addressText(replication.brokers.find((each) => each !== chosen)!);
  return {
    access: { ...access, bootstrap: [...new Set([...access.bootstrap.split(','), survivor])].join(',') },
    broker: usersBroker(securedPorts(realPorts(), access.security), chosen, { kill, start }),
  };
}

export async function usersCluster(flags: Flags, { hardware }: Question): Promise<Cluster> {
  const bootstrap = flags.bootstrapServer!;
  const commandConfig = flags.commandConfig === undefined ? undefined : checkedCommandConfig(flags.commandConfig);
  const topicPrefix = checkedTopicPrefix(flags.topicPrefix ?? TOPIC_PREFIX_DEFAULT);
  const security = commandSecurity(commandConfig);
  const space = await spaceOf(flags);
  const brokers = space.brokers.length;
  const tested: TestedCluster = {
    ...{ system: null, bootstrap, brokers, cores: hardware.rated === undefined ? hardware.cores : null },
    coresAre: (flags.instance ?? flags.cores) === undefined ? 'assumed' : 'given',
    tls: /SSL$/i.test(security['security.protocol'] ?? ''),
  };
  return {
    title: `${bootstrap} (${counted(brokers, 'broker')})`,
    brokers,
    space,
    warmUpsOf: () => 1,
    async open() {
      note(`It can slow down other clients of this cluster. Its topics start with ${topicPrefix}, and are deleted.`);
      const { access, broker } = await announceKill({ bootstrap, commandConfig, topicPrefix, security }, flags);
      if (!flags.yes) await confirm(bootstrap);
      return { access, broker, tested, hardware, cacheBytes: cacheBytes(hardware), close: async () => {} };
    },
  };
}

export async function localCluster({ topics, tls }: Question): Promise<Cluster> {
  const found = await localSystem();
  const isKafka = found.peer.name === 'kafka';
  const system = `${found.peer.title} ${found.version}`;
  const brokers = Math.max(LOCAL_BROKERS, ...topics.map(({ replicas }) => Math.round(replicas)));
  const { bavail, bsize } = statfsSync(tmpdir());
  const disk = { path: tmpdir(), usableBytes: bavail * bsize, freeBytes: (bavail * bsize) / brokers };
  const ids = Array.from({ length: brokers }, (_, index) => index + 1);
  if (!isKafka)
    note('Apache Kafka is not installed, so this tests the mqlab broker. See: npx mqlab bench install kafka');
  return {
    title: `a local cluster of ${system} (${counted(brokers, 'broker')})`,
    brokers,
    space: { brokers: ids, disks: ids.map((broker) => ({ ...disk, broker })) },
    warmUpsOf(stepSeconds) {
      const { steps, secondsMin, secondsMax } = KAFKA_WARM_UP;
      return isKafka ? Math.ceil(Math.min(secondsMax, Math.max(secondsMin, steps * stepSeconds)) / stepSeconds) : 1;
    },
    async open() {
      note('Starting the brokers.');
      const cluster = await startLocalCluster(found, brokers, tls);
      const confined = cluster.confine();
      cluster.release();
      const cores = (confined ?? availableParallelism() / 2) / brokers;
      const tested: TestedCluster = {
        ...{ system, bootstrap: null, brokers, cores, tls },
        coresAre: confined === null ? 'shared' : 'confined',
      };
      const { bootstrap, security, close } = cluster;
      return {
        access: { bootstrap, security },
        tested,
        hardware: cpuBoundBroker(cores),
        cacheBytes: totalmem() / brokers,
        broker: cluster.broker,
        onWarm: cluster.confine,
        close,
      };
    },
  };
}
