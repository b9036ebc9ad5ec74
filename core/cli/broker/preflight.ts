/** The steps between reading the settings of `mqlab broker` and starting it: validation, warnings and formatting. */
import { BrokerConfig } from '../../broker/config/broker-config.ts';
import { hasPeers, ignoredZooKeeperOf, zooKeeperClusterError } from '../../broker/config/standalone.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { UsageError } from '../../support/usage-error.ts';
import { JOINING } from './daemon-protocol.ts';
import type { LaunchPlan } from './launch-plan.ts';

interface PreflightOptions {
  readonly isTemporary: boolean;
  readonly isDetached: boolean;
  /** Whether to log the warnings of the validation. */
  readonly logsWarnings: boolean;
  readonly log: (message: string) => void;
}

/** @throws UsageError if the broker must not start. Nothing has been written to its directories then. */
export async function preflight(plan: LaunchPlan, options: PreflightOptions): Promise<BrokerConfig> {
  const { settings, container } = plan;
  const { log } = options;
  const parsed = BrokerConfig.parse(settings, realEnvironment());
  if (!parsed.ok) throw new UsageError((await explained(parsed.errors, plan)).join('\nmqlab: '));
  const { config } = parsed;
  const evidence = await evidenceOfCluster(plan, config, options.isTemporary);
  if (evidence !== null) throw new UsageError(zooKeeperClusterError(config, evidence));
  if (container !== null) await (await import('../from-env/storage.ts')).prepareStorage(container, config, realPorts());
  const warnings = [...(container?.warnings ?? []), ...(options.logsWarnings ? parsed.warnings : [])];
  for (const warning of warnings) log(`warning: ${warning}`);
  if (options.isDetached && hasPeers(config)) log(JOINING);
  return config;
}

async function explained(errors: readonly string[], { container, settings }: LaunchPlan): Promise<readonly string[]> {
  if (container !== null) {
    const { withVariable } = await import('../from-env/variables.ts');
    return errors.map((error) => withVariable(error, Object.keys(process.env)));
  }
  const hasVariables = [...settings.keys()].some((name) => name.includes('KAFKA_'));
  return hasVariables ? [...errors, 'KAFKA_* names are variables: export them, and add --from-env'] : errors;
}

/** What shows that a ZooKeeper-era broker has peers, other than its settings. Temporary brokers are unrelated. */
async function evidenceOfCluster(plan: LaunchPlan, config: BrokerConfig, isTemporary: boolean): Promise<string | null> {
  const connect = ignoredZooKeeperOf(config);
  if (connect === null) return null;
  const topic = plan.container?.topics.find(({ replicationFactor = 1 }) => replicationFactor > 1);
  if (topic !== undefined) return `KAFKA_CREATE_TOPICS gives ${topic.name} ${topic.replicationFactor} replicas`;
  if (isTemporary) return null;
  const peer = (await import('./zookeeper-peers.ts')).registerAndFindPeer(connect, config.nodeId);
  return peer && `broker ${peer.nodeId} (pid ${peer.pid}) runs on this machine with the same value`;
}
