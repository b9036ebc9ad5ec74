/** Judges a lab file: searches each application in the simulator, then repeats one plan of each on the real targets. */
import type { ClientName } from '../drivers/driver.ts';
import type { Environment } from '../environment.ts';
import type { TargetKind } from '../targets/target.ts';
import type { Setup } from './file/definition.ts';
import type { Side } from './file/variants.ts';
import type { SeededPlan } from './plan.ts';
import { repeatable, repeatSide, type Skipped } from './repeat.ts';
import { type SearchSettings, searchSide } from './search/search.ts';
import type { SideResult } from './search/verdict.ts';

/** Scales the search, by profile. */
export const RUNS = { quick: 100, full: 1000 } as const;

export interface JudgeSettings extends Omit<Environment, 'input'>, Pick<SearchSettings, 'seed' | 'runs' | 'runner'> {
  /** The real ones. */
  readonly targets: readonly TargetKind[];
  /** Of those that a variant lists. Default: all. */
  readonly clients?: readonly ClientName[];
  readonly onSearch?: (side: Side, done: number, of: number) => void;
  readonly onRepeat?: (target: TargetKind) => void;
  readonly onResult: (result: SideResult) => void;
  readonly onSkipped: (skipped: Skipped) => void;
  /** Called with the simulated run that has ended with an error or hangs. */
  readonly onError?: (side: Side, run: SeededPlan) => void;
}

export async function judgeLab(setup: Setup, settings: JudgeSettings): Promise<void> {
  const { seed, runs, runner, targets, clients, onSearch, onRepeat, onResult, onSkipped, onError, ...environment } =
    settings;
  const clientsOf = (side: Side): ClientName[] =>
    setup.applications[side]!.clients.filter((client) => clients?.includes(client) ?? true);
  /** A fix first gets the plan that broke the bug. */
  const searchOf = (side: Side, earlier: readonly SideResult[]): SearchSettings => ({
    ...{ seed, runs, runner },
    first: earlier.find((each) => each.side === setup.applications[side]!.fixes && each.found)?.shown,
    onProgress: (done, of) => onSearch?.(side, done, of),
    onError: (run) => onError?.(side, run),
  });
  const simulated: SideResult[] = [];
  for (const side of setup.sides) {
    const names = setup.applications[side]!.clients;
    const hasVerdict = names.includes('mqlab');
    if (hasVerdict || (targets.length > 0 && clientsOf(side).length > 0))
      simulated.push(await searchSide(setup, side, searchOf(side, simulated)));
    else onSkipped({ side, target: 'sim', reason: 'clients', names });
    if (hasVerdict) onResult(simulated.at(-1)!);
  }
  for (const target of targets) {
    const real = { ...environment, target };
    const wanted: SideResult[] = [];
    for (const each of simulated.filter(({ side }) => setup.applications[side]!.targets.includes(target))) {
      if (clientsOf(each.side).length === 0) continue;
      const found = await repeatable(setup, each, real, searchOf(each.side, wanted));
      if ('reason' in found) onSkipped(found);
      else wanted.push(found);
    }
    onRepeat?.(target);
    // They mostly wait for timeouts, and share no topic or group. They do share the brokers that a user's commands stop.
    const runs = wanted.flatMap((result) =>
      clientsOf(result.side).map((client) => () => repeatSide(setup, result, { ...real, client })),
    );
    const isShared = environment.nodeCommands?.kill || environment.nodeCommands?.pause;
    for (const batch of isShared ? runs.map((each) => [each]) : [runs]) {
      for (const each of await Promise.allSettled(batch.map((run) => run()))) {
        if (each.status === 'rejected') throw each.reason;
        onResult(each.value);
      }
    }
  }
}
