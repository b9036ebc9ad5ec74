/**
 * Helpers to create topics with explicit assignments and to inspect a cluster.
 *
 * Invariant: inspection has no side effects. Node state is visible only in the simulator, and metadata on every target.
 */

import type { PartitionState } from '@mqlab/bench/common/broker-kill/cluster-view.ts';
import type { LogView, NodeView } from '@mqlab/core/broker/node-view.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { addressOf } from '@mqlab/core/client/client-config.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { AppProcess, Target } from '../../../kit/targets/target.ts';

const LOOK_MS = 20;
const UNTIL_MS_MAX = 60_000;

export interface Shape {
  readonly app: AppProcess;
  readonly admin: Admin;
}

export function connect(target: Target, name = 'app'): Shape {
  const app = target.app(name);
  const admin = new Admin(app.ports, { 'bootstrap.servers': target.bootstrap, 'request.timeout.ms': 2000 });
  return { app, admin };
}

/** Takes one replica list per partition, with the preferred leader first. */
export async function topicOn(
  { admin }: Shape,
  target: Target,
  name: string,
  assignments: readonly (readonly number[])[],
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  await admin.createTopics([{ name, assignments, configs }]);
  await until(target, async () => {
    const states = await Promise.all(assignments.map((_, at) => target.partitionOf(name, at)));
    return states.every(
      (state, at) => state?.leader !== null && state?.inSyncReplicas.length === assignments[at]!.length,
    );
  });
}

/** Waits on the target's clock, and rejects on timeout. */
export async function until(
  target: Target,
  isDone: () => boolean | Promise<boolean>,
  msMax = UNTIL_MS_MAX,
  lookMs = LOOK_MS,
): Promise<void> {
  const deadline = target.clock.monotonic() + msMax;
  while (!(await isDone())) {
    if (target.clock.monotonic() > deadline) throw new Error(`Timed out after ${msMax} ms`);
    await sleep(target.clock, lookMs);
  }
}

/** A simulated node's view of a partition, or null while the node is down. */
export function viewOf(target: Target, nodeId: number, topic: string, partition = 0): LogView | null {
  const nodes = target.nodes as readonly { readonly id: number; readonly running?: Running | null }[];
  const view = nodes.find(({ id }) => id === nodeId)?.running?.inspect?.();
  for (const log of view?.partitions() ?? []) if (log.topic === topic && log.partition === partition) return log;
  return null;
}

interface Running {
  readonly inspect?: () => NodeView;
}

/** The partition's replicas and leader state. Throws if no broker responds. */
export async function stateOf(target: Target, topic: string, partition = 0): Promise<PartitionState> {
  const state = await target.partitionOf(topic, partition);
  if (state === null) throw new Error(`No broker returned metadata for ${topic}-${partition}`);
  return state;
}

/** Sorted by broker id. */
export function addressesOf(target: Target): readonly { readonly host: string; readonly port: number }[] {
  return target.bootstrap.split(',').map(addressOf);
}
