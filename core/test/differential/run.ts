// `npm run differential` sends the same requests to mqlab and Apache Kafka, and compares the responses field by field.
// It exits with 0 if known.ts explains every difference, 1 if not, and 3 if Java or Kafka's jars are missing. The
// report is written to reports/out/differential.md. Arguments select flows by a part of their name.
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { SMALL_CLEANER } from '@mqlab/bench/internal/peers/kafka/node.ts';
import { HANDLERS } from '../../broker/handlers/all.ts';
import { AUTHORIZER } from '../../broker/security/test/guarded-broker.ts';
import { SaslHandshake } from '../../protocol/messages/17-sasl-handshake.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { SaslAuthenticate } from '../../protocol/messages/36-sasl-authenticate.ts';
import { kafkaClasspath } from '../foreign/java.ts';
import { type Outcome, WireProbe } from '../foreign/wire-probe.ts';
import { type Clusters, startClusters } from './clusters.ts';
import { Aliases, type Difference, differences, normalised } from './compare.ts';
import type { Flow } from './flow.ts';
import { USERS } from './flows/access.ts';
import { FLOWS } from './flows/all.ts';
import { explain, KNOWN, type Known } from './known.ts';
import { type Pair, play, userConnection } from './play.ts';
import { render } from './report.ts';
import { startRestartableClusters } from './restartable-clusters.ts';

/**
 * Settings for both brokers. Coordinators with few partitions load sooner. Sessions and transactions must not expire
 * during a flow, unless it tests that.
 */
const SETTINGS = {
  ...SMALL_CLEANER,
  'auto.create.topics.enable': false,
  'group.initial.rebalance.delay.ms': 0,
  'group.consumer.assignment.interval.ms': 0,
  'offsets.topic.num.partitions': 3,
  'offsets.topic.replication.factor': 1,
  'transaction.state.log.num.partitions': 3,
  'transaction.state.log.replication.factor': 1,
  'transaction.state.log.min.isr': 1,
  // For the flow that waits for it.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
  'share.coordinator.state.topic.num.partitions': 3,
  'share.coordinator.state.topic.replication.factor': 1,
  'share.coordinator.state.topic.min.isr': 1,
};
/** The flows write records of 2020. */
const SETTINGS_OF_ONE = { 'log.retention.ms': -1 };
/** Each of these is the source of a setting in another unit, or of a topic default. */
const SETTINGS_OF_SEVERAL = {
  'log.retention.hours': 1_000_000,
  'log.roll.hours': 200,
  'log.flush.scheduler.interval.ms': 600_000,
  'log.cleaner.max.compaction.lag.ms': 800_000_000_000,
};
/** A killed broker is fenced soon, and leaders move only when the flow triggers it. */
const SETTINGS_OF_RESTARTS = {
  ...SETTINGS_OF_ONE,
  'broker.session.timeout.ms': 6000,
  'broker.heartbeat.interval.ms': 500,
  'auto.leader.rebalance.enable': false,
};
/** Clients authenticate with SASL. The broker and its controller are super users. */
const SETTINGS_WITH_LOGIN = {
  ...SETTINGS_OF_ONE,
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'inter.broker.listener.name': 'PLAINTEXT',
  'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="p" ${['node', ...USERS].map((user) => `user_${user}="p"`).join(' ')};`,
  'authorizer.class.name': AUTHORIZER,
  'super.users': 'User:ANONYMOUS;User:node;User:admin',
  'delegation.token.secret.key': 'secret',
};
const flowsAtOnce = 4;

const SOFTWARE = { clientSoftwareName: 'kafka-clients-message-classes', clientSoftwareVersion: '4.3.1' };

export interface Found extends Difference {
  readonly pair: Pair;
  readonly known: Known | undefined;
}

/** 0 is both a valid producer id and the default value, so no flow may receive it. */
async function takeFirstProducerId(probe: WireProbe, address: string, connection = 'first'): Promise<void> {
  const body = { transactionalId: null, transactionTimeoutMs: 0 };
  for (;;) {
    const response = await probe.request(InitProducerId, 2, body, { address, connection });
    if (response.kind !== 'answer' || (response.answer as { errorCode: number }).errorCode === 0) return;
  }
}

async function authenticate(probe: WireProbe, address: string, user: string): Promise<void> {
  const call = { address, connection: userConnection(user) };
  await probe.request(ApiVersions, 3, SOFTWARE, call);
  await probe.request(SaslHandshake, 1, { mechanism: 'PLAIN' }, call);
  const response = await probe.request(SaslAuthenticate, 2, { authBytes: Buffer.from(`\0${user}\0p`) }, call);
  const isIn = response.kind === 'answer' && (response.answer as { errorCode: number }).errorCode === 0;
  if (!isIn) throw new Error(`${user} could not log in at ${address}: ${JSON.stringify(response)}`);
}

async function main(): Promise<number> {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: { verbose: { type: 'boolean' }, out: { type: 'string' } },
  });
  const at = kafkaClasspath();
  if ('missing' in at) {
    process.stderr.write(`differential: ${at.missing}\n`);
    return 3;
  }
  const startedMs = performance.now();
  const probe = new WireProbe();
  const pairs: Pair[] = [];
  const chosen = FLOWS.filter(
    ({ name }) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
  );
  const kinds = Map.groupBy(
    chosen,
    ({ brokers = 1, needsLogin = false, restartsBrokers = false }) => `${brokers} ${needsLogin} ${restartsBrokers}`,
  );
  try {
    for (const [, flows] of [...kinds].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const { brokers = 1, needsLogin, restartsBrokers } = flows[0]!;
      const own = needsLogin ? SETTINGS_WITH_LOGIN : brokers === 1 ? SETTINGS_OF_ONE : SETTINGS_OF_SEVERAL;
      const clusters = await (restartsBrokers
        ? startRestartableClusters(brokers, { ...SETTINGS, ...SETTINGS_OF_RESTARTS })
        : startClusters(brokers, { ...SETTINGS, ...own }));
      try {
        // Flows for several brokers alter their settings: one after the other.
        await playAll(probe, flows, clusters, brokers === 1 ? flowsAtOnce : 1, pairs);
      } finally {
        await clusters.dispose();
      }
    }
  } finally {
    probe.close();
  }
  // Sort the results of concurrent flows, so that the n-th id of a kind is the same on both sides.
  const found = compareAll(pairs);
  const unexplained = found.filter(({ known }) => known === undefined);
  const requested = new Set(pairs.map(({ api, version }) => `${api} ${version}`));
  const served = HANDLERS.flatMap(({ api }) =>
    Array.from(
      { length: api.request.versionMax - api.request.versionMin + 1 },
      (_, i) => `${api.name} ${api.request.versionMin + i}`,
    ),
  );
  const out = values.out ?? fileURLToPath(new URL('../../../reports/out/', import.meta.url));
  mkdirSync(out, { recursive: true });
  const report = render({
    pairs,
    found,
    served,
    requested,
    known: KNOWN,
    seconds: (performance.now() - startedMs) / 1000,
  });
  writeFileSync(`${out}/differential.md`, report.markdown);
  process.stdout.write(`${values.verbose ? `${report.markdown}\n` : ''}${report.summary}\n`);
  const untested = positionals.length === 0 ? served.filter((each) => !requested.has(each)) : [];
  if (untested.length > 0) process.stdout.write(`never requested: ${untested.join(', ')}\n`);
  return unexplained.length + untested.length > 0 ? 1 : 0;
}

async function playAll(
  probe: WireProbe,
  flows: readonly Flow[],
  clusters: Clusters,
  atOnce: number,
  pairs: Pair[],
): Promise<void> {
  const needsLogin = flows[0]!.needsLogin === true;
  await Promise.all(
    [clusters.ours, clusters.kafka].map(async ([address]) => {
      if (needsLogin) for (const user of USERS) await authenticate(probe, address!, user);
      await takeFirstProducerId(probe, address!, needsLogin ? userConnection('admin') : undefined);
    }),
  );
  const queue = flows.flatMap((flow) => flow.versions.map((version) => ({ flow, version })));
  const worker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const connection = `${next.flow.name} v${next.version} `;
      // Identifies the client for the table of APIs.
      if (!needsLogin)
        for (const address of clusters.ours) await probe.request(ApiVersions, 3, SOFTWARE, { address, connection });
      await play(probe, next.flow, next.version, clusters, (pair) => void pairs.push(pair));
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}

function compareAll(pairs: readonly Pair[]): Found[] {
  const sides = new Map<string, readonly [Aliases, Aliases]>();
  return pairs
    .filter(({ isCompared }) => isCompared)
    .flatMap((pair) => {
      // Flows are independent, so each numbers its own ids.
      let aliases = sides.get(pair.flow);
      if (aliases === undefined) sides.set(pair.flow, (aliases = [new Aliases(), new Aliases()]));
      // A message that Kafka's classes cannot encode or decode is not a difference between the brokers.
      const broken = [pair.ours, pair.kafka].find(({ kind }) => kind === 'failed');
      if (broken !== undefined) {
        const path = broken.kind === 'failed' ? broken.message : '';
        return [{ path, ours: pair.ours.kind, kafka: pair.kafka.kind, pair, known: undefined }];
      }
      const [ours, kafka] = [plain(pair, pair.ours, aliases[0]), plain(pair, pair.kafka, aliases[1])];
      return differences(ours, kafka).map((each) => ({ ...each, pair, known: explain(pair, each) }));
    });
}

function plain(pair: Pair, outcome: Outcome, aliases: Aliases) {
  switch (outcome.kind) {
    case 'answer':
      return normalised(pair.api, outcome.answer, aliases);
    case 'frame':
      return { frame: outcome.frame.toString('hex') };
    case 'failed':
      return { failed: outcome.message };
    default:
      return { outcome: outcome.kind };
  }
}

process.exitCode = await main();
