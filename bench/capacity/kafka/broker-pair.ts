/** Two Apache Kafka brokers on loopback, with or without TLS, and the CPU time that they use. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { type KafkaSettings, nodeAddresses, nodeSettings, startKafkaNode } from '../../peers/kafka/node.ts';

export interface BrokerPair {
  /** The client settings that connect to the brokers, whose ids are 1 and 2. */
  readonly client: Readonly<Record<string, string>> & { readonly 'bootstrap.servers': string };
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

/** The heap and collector of kafka-server-start.sh. */
const JVM = ['-Xms1G', '-Xmx1G', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-Djava.awt.headless=true'];
const STORE_PASSWORD = 'measurement';

export async function startBrokerPair(directory: string, usesTls: boolean): Promise<BrokerPair> {
  const nodes = nodeAddresses(await freePorts(4));
  const tls = usesTls ? selfSignedTls(directory) : { broker: {}, client: {} };
  const starts = await Promise.allSettled(
    nodes.map((node) =>
      startKafkaNode(
        join(directory, `${node.id}.properties`),
        {
          ...nodeSettings(node, nodes, join(directory, `${node.id}`)),
          'log.segment.delete.delay.ms': 0,
          ...tls.broker,
        },
        JVM,
      ),
    ),
  );
  const servers = starts.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const stop = async (): Promise<void> => void (await Promise.all(servers.map((server) => server.kill())));
  const failed = starts.find((each) => each.status === 'rejected');
  if (failed !== undefined) {
    await stop();
    throw failed.reason;
  }
  const client = { 'bootstrap.servers': `127.0.0.1:${nodes[0]!.port}`, ...tls.client };
  return { client, pids: servers.map(({ pid }) => pid), stop };
}

/** Switches the listener for clients and replication to TLS. The listener keeps its name. */
function selfSignedTls(directory: string): { broker: KafkaSettings; client: Record<string, string> } {
  const [store, certificate] = [join(directory, 'broker.p12'), join(directory, 'broker.pem')];
  const keytool = (...args: string[]): unknown =>
    execFileSync('keytool', [...args, '-alias', 'broker', '-keystore', store, '-storepass', STORE_PASSWORD], {
      stdio: 'pipe',
    });
  keytool('-genkeypair', '-keyalg', 'EC', '-dname', 'CN=127.0.0.1', '-ext', 'san=ip:127.0.0.1', '-validity', '1');
  keytool('-exportcert', '-rfc', '-file', certificate);
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': certificate };
  return {
    broker: {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'ssl.keystore.type': 'PKCS12',
      'ssl.keystore.location': store,
      'ssl.keystore.password': STORE_PASSWORD,
      ...trust,
    },
    client: { 'security.protocol': 'SSL', ...trust },
  };
}

/**
 * Returns a function that reports the CPU seconds that the processes have used since this call. The JIT compiler's
 * threads are left out, because they are idle in a broker that has run for an hour.
 */
export function cpuStopwatch(pids: readonly number[]): () => number {
  const before = secondsByThread(pids);
  return () => [...secondsByThread(pids)].reduce((sum, [id, seconds]) => sum + seconds - (before.get(id) ?? 0), 0);
}

function secondsByThread(pids: readonly number[]): Map<string, number> {
  const seconds = new Map<string, number>();
  for (const pid of pids)
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const read = (file: string): string => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'latin1');
      try {
        if (!/^C[12] Compiler/.test(read('comm'))) seconds.set(thread, Number.parseInt(read('schedstat'), 10) / 1e9);
      } catch {
        // The thread has exited.
      }
    }
  return seconds;
}
