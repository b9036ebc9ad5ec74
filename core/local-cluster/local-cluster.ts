import { join } from 'node:path';
import type { Ports } from '../ports/ports.ts';
import {
  type ClusterLayout,
  type ClusterNode,
  formatLogDir,
  layoutDefaults,
  layoutProperties,
} from './cluster-layout.ts';
import { NodeProcess, type NodeProcessOptions } from './node-process.ts';

/**
 * Runs a local cluster: one process per node, each with its own directory under `data`.
 *
 * Invariant: all nodes start together, because none becomes ready without a majority of the controllers. A node that
 * dies is reported and not restarted.
 */

/** How long to wait for one broker's controlled shutdown before stopping the next. */
const STOP_STEP_MS = 5_000;
const STOP_MS_MAX = 30_000;

/** What a cluster needs of a node's process. */
export interface NodeHandle extends Pick<NodeProcess, 'isRunning' | 'pid' | 'stop' | 'kill'> {
  start(): Promise<unknown>;
}

export interface LocalClusterOptions<Process extends NodeHandle = NodeProcess> {
  readonly data: string;
  readonly layout: ClusterLayout;
  /** Kafka settings for every node. */
  readonly settings: Readonly<Record<string, string>>;
  readonly ports: Ports;
  /** Default: a NodeProcess. */
  readonly createProcess?: (
    node: ClusterNode,
    properties: Record<string, string>,
    options: NodeProcessOptions,
  ) => Process;
  /** Receives each log line of each node. */
  readonly onLog?: (node: string, line: string) => void;
  /** Receives lifecycle messages, such as that a node died. */
  readonly onNote?: (note: string) => void;
  /** Called when the last node dies unexpectedly. */
  readonly onNoneLeft?: () => void;
}

interface LocalNode<Process extends NodeHandle = NodeProcess> {
  readonly node: ClusterNode;
  /** For example, `broker 1`. */
  readonly name: string;
  readonly folder: string;
  readonly process: Process;
}

export class LocalCluster<Process extends NodeHandle = NodeProcess> {
  readonly nodes: readonly LocalNode<Process>[];
  /** The client properties file, if the cluster is secure. */
  readonly clientFile: string | undefined;
  readonly #isOfCores: boolean;
  readonly #onNote: (note: string) => void;
  #isEnding = false;

  /** Creates any missing directories. Starts no node. */
  static async open<Process extends NodeHandle = NodeProcess>(
    options: LocalClusterOptions<Process>,
  ): Promise<LocalCluster<Process>> {
    const { data, layout, ports } = options;
    for (const node of layout.nodes) formatLogDir(ports.files, folderOf(data, node), layout.clusterId, node.id);
    return new LocalCluster(options, layout.isSecure === true ? await securityOf(options) : null);
  }

  private constructor(
    { data, layout, settings, onLog, onNote = () => {}, onNoneLeft, createProcess }: LocalClusterOptions<Process>,
    security: Security | null,
  ) {
    this.clientFile = security?.clientFile;
    this.#isOfCores = layout.rack !== undefined;
    this.#onNote = onNote;
    const create =
      createProcess ?? ((_, properties, options) => new NodeProcess(properties, options) as NodeHandle as Process);
    this.nodes = layout.nodes.map((node): LocalNode<Process> => {
      const name = `${node.isBroker ? 'broker' : 'controller'} ${node.id}`;
      const folder = folderOf(data, node);
      const own = { ...layoutProperties(layout, node, folder), ...security?.of(node) };
      const process = create(
        node,
        { ...layoutDefaults(layout), ...settings, ...own },
        {
          ownGroup: true,
          configFile: security?.configFile,
          onLog: (line) => onLog?.(name, line),
          onDeath: (how) => {
            onNote(`${name} died (${how}) and will not be restarted`);
            if (!this.#isEnding && this.nodes.every((each) => !each.process.isRunning)) onNoneLeft?.();
          },
        },
      );
      return { node, name, folder, process };
    });
  }

  get brokers(): readonly LocalNode<Process>[] {
    return this.nodes.filter(({ node }) => node.isBroker);
  }

  /**
   * Spawns all processes synchronously. Resolves when every node is ready or has been stopped. Rejects if one fails to
   * start.
   */
  async start(): Promise<void> {
    const starts = await Promise.allSettled(this.nodes.map(({ process }) => process.start()));
    const failed = starts.find((each) => each.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /**
   * Stops the brokers one by one, so that each can transfer leadership, then stops the controllers. A slow broker does
   * not delay the next. With one broker per core there are no other replicas, so brokers stop together, and those that
   * are also controllers stop last.
   *
   * @returns true if all nodes shut down cleanly
   */
  async end(): Promise<boolean> {
    this.#isEnding = true;
    const ended: Promise<boolean>[] = [];
    const deadline = performance.now() + STOP_MS_MAX;
    const end = async ({ name, process }: LocalNode<Process>): Promise<boolean> => {
      if (!process.isRunning) return true;
      const isClean = await process.stop(Math.max(1, deadline - performance.now()));
      if (!isClean) this.#onNote(`${name} did not shut down cleanly`);
      return isClean;
    };
    const brokers = this.brokers.toReversed();
    const together = this.#isOfCores ? brokers.filter(({ node }) => !node.isController) : [];
    ended.push(...together.map(end));
    await Promise.all(ended);
    for (const each of brokers.filter((broker) => !together.includes(broker))) {
      const ending = end(each);
      ended.push(ending);
      await Promise.race([ending, new Promise((resolve) => setTimeout(resolve, STOP_STEP_MS).unref())]);
    }
    await Promise.all(ended);
    ended.push(...this.nodes.filter(({ node }) => !node.isBroker).map(end));
    return (await Promise.all(ended)).every(Boolean);
  }
}

const folderOf = (data: string, { id }: ClusterNode): string => join(data, `node-${id}`);

interface Security {
  readonly configFile: string;
  readonly clientFile: string;
  readonly of: (node: ClusterNode) => Record<string, string>;
}

async function securityOf({ data, layout, ports }: LocalClusterOptions<NodeHandle>): Promise<Security> {
  const made = await import('./cluster-security.ts');
  await made.makeSecurity(data, layout, ports, (node) => folderOf(data, node));
  made.renewPaths(data);
  return {
    configFile: made.nodesFile(data),
    clientFile: made.clientFile(data),
    of: (node) => made.securityProperties(data, node),
  };
}
