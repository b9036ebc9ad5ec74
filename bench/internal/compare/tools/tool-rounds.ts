/**
 * Measures systems with Kafka's performance tools in interleaved rounds.
 *
 * Invariants: all systems finish one step before the next step begins, so the two sides of a ratio are seconds apart. A
 * system that fails drops out, and the others continue.
 */

import { measureRounds, type Round } from '../../../common/measure/rounds.ts';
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

interface ToolRounds {
  readonly systems: readonly System[];
  readonly open: (system: System) => Promise<Session>;
  readonly steps: readonly Step[];
  readonly pairs: number;
  readonly progress: (text: string) => void;
}

const WARMUP_ROUNDS = 2;
/**
 * A JIT compiler optimizes a method after some thousand calls, and a round with full batches has too few requests for
 * that. So the first warm-up round sends little data, with one record of 1 KB per batch. With half as much, Kafka's CPU
 * time for three replicas still fell by two fifths during the measured rounds.
 */
export function firstWarmupOf(load: ToolLoad): ToolLoad {
  const { workload } = load;
  return { ...load, workload: { ...workload, batchBytes: 1_500, megabytes: Math.min(40, workload.megabytes / 4) } };
}

export function stepOf(group: string, load: ToolLoad): Step {
  return {
    group,
    workload: load.workload.name,
    run: (session, { index }) => runToolWorkload(session, index === -WARMUP_ROUNDS ? firstWarmupOf(load) : load),
  };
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
