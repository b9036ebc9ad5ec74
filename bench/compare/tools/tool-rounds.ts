/**
 * Measures systems with Kafka's performance tools in interleaved rounds.
 *
 * Invariants: all systems finish one step before the next step begins, so the two sides of a ratio are seconds apart. A
 * system that fails drops out, and the others continue.
 */

import { measureRounds, type Round } from '../../measure/rounds.ts';
import type { Findings } from '../compare.ts';
import type { Session, System } from '../session.ts';
import { type Metrics, runToolWorkload, type ToolLoad } from './tool-run.ts';

export interface Step {
  /** The section of the report. */
  readonly group: string;
  readonly workload: string;
  /** Default: every system. */
  readonly isFor?: (system: System) => boolean;
  run(session: Session, round: Round): Promise<Metrics>;
}

export interface ToolRounds {
  readonly systems: readonly System[];
  readonly open: (system: System) => Promise<Session>;
  readonly steps: readonly Step[];
  readonly pairs: number;
  readonly progress: (text: string) => void;
}

const WARMUP_ROUNDS = 2;
/**
 * A JIT compiler optimizes a method after some thousand calls, and a round with full batches has too few requests for
 * that. So the first warm-up round sends little data, uncompressed and with one record of 1 KB per batch. With half as
 * much, Kafka's CPU time for three replicas still fell by two fifths during the measured rounds.
 */
export function firstWarmupOf(load: ToolLoad): ToolLoad {
  const megabytes = Math.min(40, load.workload.megabytes / 4);
  return { ...load, workload: { ...load.workload, compression: 'none', batchBytes: 1_500, megabytes } };
}

/**
 * Returns the steps of loads that run on the same servers. Loads with the same replication factor cause the same
 * requests, so each server runs the first warm-up round only for the largest of them.
 */
export function stepsOf(loads: readonly ToolLoad[], groupOf: (load: ToolLoad) => string): Step[] {
  const replicasOf = ({ workload }: ToolLoad): number => workload.replicationFactor;
  const largestFirst = loads.toSorted((a, b) => b.workload.megabytes - a.workload.megabytes);
  const warmups = new Map(
    [...Map.groupBy(largestFirst, replicasOf)].map(([replicas, [largest]]) => [
      replicas,
      { load: firstWarmupOf(largest!), done: new Set<Session>() },
    ]),
  );
  return loads.map((load) => ({
    group: groupOf(load),
    workload: load.workload.name,
    async run(session, { index }) {
      if (index !== -WARMUP_ROUNDS) return runToolWorkload(session, load);
      const warmup = warmups.get(replicasOf(load))!;
      if (warmup.done.has(session)) return {};
      warmup.done.add(session);
      return runToolWorkload(session, warmup.load);
    },
  }));
}

export async function measureToolRounds(options: ToolRounds, { recorder, failures }: Findings): Promise<void> {
  const { steps, progress } = options;
  const first = steps[0]!;
  const sessions = new Set<Session>();
  try {
    for (const system of options.systems) {
      progress(`${first.workload}: starting ${system.peer.name}`);
      await options.open(system).then(
        (session) => sessions.add(session),
        (error: Error) => failures.push(`${first.workload}, ${system.peer.name}, start: ${error.message}`),
      );
    }
    const turns = steps.flatMap((step) =>
      [...sessions].filter(({ system }) => step.isFor?.(system) ?? true).map((session) => ({ step, session })),
    );
    const onFailure = async ({ step, session }: (typeof turns)[number], error: Error): Promise<void> => {
      failures.push(`${step.workload}, ${session.system.peer.name}: ${error.message}`);
      sessions.delete(session);
      await session.close().catch(() => {});
    };
    const rounds = { rounds: options.pairs, warmupRounds: WARMUP_ROUNDS, onFailure };
    await measureRounds(turns, rounds, async ({ step, session }, round) => {
      if (!sessions.has(session)) return;
      progress(`${step.workload}: ${session.system.peer.name}, ${round.label}`);
      const metrics = await step.run(session, round);
      if (round.isWarmup) return;
      for (const [metric, value] of Object.entries(metrics))
        recorder.add(step.group, step.workload, metric, session.system, round.index, value);
    });
  } finally {
    for (const session of sessions) {
      await session.close();
      const { bytesBySendfile = null, bytesByCopy = null } = session.running.transfer?.() ?? {};
      recorder.add(first.group, first.workload, 'bytes by sendfile', session.system, 0, bytesBySendfile);
      recorder.add(first.group, first.workload, 'bytes by copy', session.system, 0, bytesByCopy);
    }
  }
}
