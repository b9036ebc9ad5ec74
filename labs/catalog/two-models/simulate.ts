/**
 * Simulates the same messages with one group, a group per service, and a share group.
 *
 * Invariant: members count nothing themselves. Effects come from the history, offsets from the offsets topic, and the
 * remaining messages from a late consumer.
 */

import { sleep } from '@mqlab/core/ports/clock.ts';
import { watchCommits } from '../../kit/application/commit-watch.ts';
import { simulateRun } from '../../kit/application/in-simulator.ts';
import type { History } from '../../kit/history/history.ts';
import type { SimulateContext } from '../../kit/lab.ts';
import type { Target } from '../../kit/targets/target.ts';
import type { ModelsPlan } from './plan.ts';
import { BROKER, runModels, TOPIC, type Way } from './run.ts';

export const MESSAGES = 6;
/** Half of these keys go to each of two partitions. */
const PLAN: ModelsPlan = { messages: Array.from({ length: MESSAGES }, (_, key) => ({ key, work: 2 })), faults: [] };
const RETENTION_MS = 600_000;
/** Retention is checked every five minutes, and files are deleted one minute later. */
const RETENTION_OVER_MS = 2 * RETENTION_MS;

const same = (group: string): Way['members'] => [1, 2, 3].map((number) => ({ name: `billing-${number}`, group }));
const KEPT: Way['topic'] = { 'retention.ms': `${RETENTION_MS}` };
export const SHOWN = {
  'one-group': { members: same('billing'), partitions: 2, topic: KEPT },
  'group-each': {
    members: ['billing', 'mail', 'stock'].map((group) => ({ name: `${group}-1`, group })),
    partitions: 2,
    topic: KEPT,
  },
  'share-group': { members: same('billing'), partitions: 2, isShared: true, topic: KEPT },
} as const satisfies Readonly<Record<string, Way>>;
export type ShownName = keyof typeof SHOWN;

interface Taken {
  readonly member: string;
  /** Its number in send order, from 1. */
  readonly message: number;
  readonly atMs: number;
}

interface Position {
  readonly group: string;
  readonly partition: number;
  readonly offset: number;
}

export interface Shown {
  readonly taken: readonly Taken[];
  /** The final offsets in the offsets topic. */
  readonly positions: readonly Position[];
  /** Records in the offsets topic, including superseded commits. */
  readonly stored: number;
  /** What a new group finds after all have consumed, and after retention has expired. */
  readonly left: { readonly afterReading: number; readonly afterRetention: number };
}
export type Simulated = Readonly<Record<ShownName, Shown>>;

export async function simulateModels(context: SimulateContext): Promise<Simulated> {
  const show = (way: Way): Promise<Shown> =>
    simulateRun(context, { broker: BROKER }, async (run) => {
      const { target } = run;
      await runModels(PLAN, run, way);
      const taken = takenOf(run.recorder);
      const offsets = way.isShared === true ? { positions: [], stored: 0 } : await readOffsetsTopic(target);
      const afterReading = await findAsNewcomer(target, 'accounting');
      await sleep(target.clock, RETENTION_OVER_MS);
      const afterRetention = await findAsNewcomer(target, 'auditor');
      return { taken, ...offsets, left: { afterReading, afterRetention } };
    });
  return {
    'one-group': await show(SHOWN['one-group']),
    'group-each': await show(SHOWN['group-each']),
    'share-group': await show(SHOWN['share-group']),
  };
}

function takenOf({ operations }: History): Taken[] {
  const began = operations.find(({ data }) => data.type === 'send')!.time;
  return operations.flatMap(({ data, process, time }) =>
    data.type === 'effect'
      ? [{ member: process, message: Number(data.value.slice(1)) + 1, atMs: Math.round(time - began) }]
      : [],
  );
}

/** Any authorized client can read `__consumer_offsets`. The last record of each key is a committed offset. */
async function readOffsetsTopic(target: Target): Promise<Pick<Shown, 'positions' | 'stored'>> {
  const last = new Map<string, Position>();
  let stored = 0;
  const reader = target.app('auditor');
  const watch = await watchCommits(reader.ports, reader.bootstrap, ({ group, topic, partition, offset }) => {
    if (topic !== TOPIC) return;
    stored++;
    last.set(`${group} ${partition}`, { group, partition, offset });
  });
  await sleep(target.clock, 1_000);
  await watch.close();
  const positions = [...last.values()].sort((a, b) => a.group.localeCompare(b.group) || a.partition - b.partition);
  return { positions, stored };
}

async function findAsNewcomer(target: Target, group: string): Promise<number> {
  const settings = { group, topics: [TOPIC], fromBeginning: true, autoCommit: false };
  const consumer = await target.app(group).client('mqlab').consumer(settings);
  let found = 0;
  for (let polls = 0; polls < 10; polls++) found += (await consumer.poll(500)).length;
  await consumer.close();
  return found;
}
