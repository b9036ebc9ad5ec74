/** Runs the nodes of `mqlab cluster`, its control API and its Schema Registry, until the command is stopped. */
import { availableParallelism } from 'node:os';
import type { NewTopic } from '../../client/admin/admin.ts';
import { ADMIN_SETTINGS, REQUEST_LOG_SIZE } from '../../faults/control/fault-host.ts';
import type { ClusterNode } from '../../local-cluster/cluster-layout.ts';
import { LocalCluster, type LocalClusterOptions, type NodeHandle } from '../../local-cluster/local-cluster.ts';
import { addressText } from '../../ports/address.ts';
import { SHUTDOWN_SIGNALS } from '../../ports/real/platform.ts';
import { startRegistry } from '../../registry/registry.ts';
import type { ProcessHost } from '../../testing/process-host.ts';
import { relaysAddonNotice } from '../kit/addon-notice.ts';
import { clientSettings } from '../kit/client-options.ts';
import { sayReady } from '../kit/fixture-flags.ts';
import { onNpxEnd } from '../kit/npx-end.ts';
import { onOwnerGone } from '../kit/temporary.ts';
import { readProperties } from '../kit/text-file.ts';

interface ClusterRun extends Pick<LocalClusterOptions, 'data' | 'layout' | 'settings'> {
  readonly topics: readonly NewTopic[];
  readonly controlPort: number | undefined;
  readonly registryPort?: number;
  readonly isTemporary: boolean;
}

const log = (text: string): void => void process.stderr.write(`${text}\n`);
const note = (text: string): void => log(`mqlab: ${text}`);
const addressOf = ({ host, isBroker, port, controllerPort }: ClusterNode): string =>
  addressText({ host, port: isBroker ? port : controllerPort });

export async function runCluster(run: ClusterRun): Promise<void> {
  const { data, layout, settings, topics, controlPort, registryPort, isTemporary } = run;
  const registry = registryPort === undefined ? null : await startRegistry({ port: registryPort, dataDirectory: data });
  const { realPorts } = await import('../../ports/real/ports.ts');
  const host =
    controlPort === undefined
      ? null
      : new (await import('../../testing/process-host.ts')).ProcessHost(REQUEST_LOG_SIZE);
  const cluster = await LocalCluster.open<NodeHandle>({
    data,
    layout,
    settings,
    ports: realPorts(),
    onLog: (node, line) => {
      if (!relaysAddonNotice(line)) log(`${node} | ${line}`);
    },
    onNote: note,
    ...(host === null ? { onNoneLeft } : { createProcess: supervisedBy(host, isTemporary ? data : undefined) }),
  });
  const bootstrapServer = cluster.brokers.map(({ node }) => addressOf(node)).join(',');
  const { clientFile } = cluster;
  const client = clientSettings('admin', { bootstrapServer, ...(clientFile && { commandConfig: clientFile }) });
  if (host !== null) host.clientSettings = client;
  const controlUrl = host === null ? undefined : await serve(host, controlPort!);

  let isEnding = false;
  const end = (): Promise<boolean> =>
    isTemporary ? Promise.all(cluster.nodes.map((each) => each.process.kill())).then(() => true) : cluster.end();
  const stop = (why: string): void => {
    if (isEnding) return;
    isEnding = true;
    note(`${why}: shutting down the cluster`);
    void end().then((isClean) => process.exit(isClean ? 0 : 1));
  };
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, () => (isEnding ? process.exit(1) : stop(signal)));
  onNpxEnd(() => stop('npx exited'));
  if (isTemporary) onOwnerGone('cluster', note, stop);
  const started = cluster.start();
  for (const { node, name, folder, process: child } of cluster.nodes) {
    process.stdout.write(`${name} ${addressOf(node)} pid ${child.pid} ${folder}\n`);
  }
  try {
    await started;
    if (topics.length > 0 && !isEnding) {
      const { Admin } = await import('../../client/admin/admin.ts');
      const { createStartTopics } = await import('../../testing/start-topics.ts');
      await createStartTopics(new Admin(realPorts(), { ...client, ...ADMIN_SETTINGS }), topics);
    }
  } catch (error) {
    if (isEnding) return;
    await end();
    throw error;
  }
  if (isEnding) return;
  sayReady(bootstrapServer, controlUrl, registry?.url);
  if (layout.rack !== undefined) note(wordsOfCores(cluster.brokers.length, layout.rack));
  if (clientFile !== undefined) note(`connect with --command-config ${clientFile}`);
}

function onNoneLeft(): void {
  note('all nodes have exited');
  process.exit(1);
}

function supervisedBy(
  host: ProcessHost,
  scratch: string | undefined,
): NonNullable<LocalClusterOptions<NodeHandle>['createProcess']> {
  return (node, properties, { configFile, ...options }) => {
    const secrets = configFile === undefined ? {} : Object.fromEntries(readProperties('--secure', configFile));
    return host.add({
      ...options,
      id: node.id,
      address: addressOf(node),
      properties: { ...secrets, ...properties },
      scratch,
    });
  };
}

async function serve(host: ProcessHost, port: number): Promise<string> {
  const { Control } = await import('../../faults/control/control.ts');
  const { serveControl } = await import('../../faults/control/control-server.ts');
  return (await serveControl(new Control(host), port)).url;
}

/** Warns that `--brokers cores` does not replicate: a second replica would fail together with the first. */
function wordsOfCores(brokers: number, rack: string): string {
  const cores = availableParallelism();
  const others =
    cores === brokers ? '' : `. This machine has ${cores} cores, but the cluster was created with ${brokers}`;
  return `one broker per core (${brokers} in rack ${rack}). The default replication factor is 1, because all replicas would be on this machine${others}`;
}
