/** `mqlab check` of a script, on the simulated rig. README.md shows how to write one. */

import { type CheckContext, checkOnRigs } from '../../service/check-on-rigs.ts';
import type { ServiceCheck } from '../../service/options.ts';
import type { ServiceResult } from '../../service/result.ts';
import { Rig } from '../../service/rig/rig.ts';
import type { Settings } from '../../service/rig/setup.ts';
import type { HistoryCollector } from '../../service/saved/collector.ts';
import { settingsOfJobs } from '../../service/setup/jobs.ts';
import { settingsOf } from '../../service/setup/settings.ts';
import { parseToken, tokenOf } from '../../service/setup/token.ts';
import { type MachineOptions, simulatedMachine } from './machine.ts';
import type { Program } from './process.ts';
import { type Script, Service, send } from './script.ts';
import type { MachineState } from './state.ts';
import { type Bounds, VirtualClock } from './virtual-clock.ts';

/** One service, or several by name. */
type Scripts = Script | Readonly<Record<string, Script>>;

export interface Conditions extends MachineOptions {
  /** The time before the script of a new instance begins. Default: 100. */
  readonly startMs?: number;
  /** By name: the programs that a command such as `setup` can run. */
  readonly programs?: Readonly<Record<string, Program>>;
  /** Gets the state of each rig's machine, which outlives the check. */
  readonly onMachine?: (state: MachineState) => void;
}

interface Simulation extends Conditions, Bounds {
  /** Default: a new one. */
  readonly clock?: VirtualClock;
  /** Gets the histories. */
  readonly collector?: HistoryCollector;
  /** Stands for Ctrl-C. */
  readonly signal?: AbortSignal;
}

const SINGLE = 'service';

/**
 * @param given The options of `checkService`, on top of those of `optionsFor`.
 * @throws CheckSetupError, or NoEndError if the check does not end within its bounds.
 */
export function simulate(
  scripts: Scripts,
  given: ServiceCheck = {},
  simulation: Simulation = {},
): Promise<ServiceResult> {
  const { clock = new VirtualClock(), collector, signal } = simulation;
  const options = optionsFor(scripts, given);
  const only = options.replay === undefined ? undefined : parseToken(options.replay).fault;
  const open = (settings: Settings): Promise<Rig> => openSimulatedRig(settings, scripts, clock, simulation);
  const context: CheckContext = { only, collector, tokenFor: (fault) => tokenOf(options, fault) };
  const jobs = settingsOfJobs(options, settingsOf).map((each) => ({ ...each, ...(signal && { signal }) }));
  return clock.run(() => checkOnRigs(jobs, open, context), simulation);
}

/** Orders with an amount arrive in the topic or queue `orders`. The service has the database `DB`, and `{http}`. */
export function optionsFor(scripts: Scripts, given: ServiceCheck = {}): ServiceCheck {
  const services = Object.fromEntries(Object.keys(scripts).map((name) => [name, { command: [name] }]));
  return {
    ...(typeof scripts === 'function' ? { command: [SINGLE] } : { services }),
    ...(given.send === undefined && { message: '{"id":"{id}","amount":5}' }),
    ...(given.send === undefined && given.broker === undefined && { topic: 'orders' }),
    dependencies: { DB: 'postgres://service@127.0.0.1:5432/shop_{job}' },
    isolate: false,
    ...given,
    env: { DOWNSTREAM_URL: '{http}', ...(given.send !== undefined && { PORT: '{port}' }), ...given.env },
  };
}

/** Opens a rig on a new machine. Call it, and use the rig, inside `clock.run`. */
export function openSimulatedRig(
  settings: Settings,
  scripts: Scripts,
  clock: VirtualClock,
  conditions: Conditions = {},
): Promise<Rig> {
  const programs = new Map<string, Program>(Object.entries({ send, ...conditions.programs }));
  for (const [name, script] of Object.entries(typeof scripts === 'function' ? { [SINGLE]: scripts } : scripts))
    programs.set(name, (process) => process.sleep(conditions.startMs ?? 100).then(() => script(new Service(process))));
  const machine = simulatedMachine(clock, programs, conditions);
  const opening = Rig.open(settings, machine).then((rig) => {
    conditions.onMachine?.(machine.watch(rig.http?.port));
    return rig;
  });
  // A rig loads some of its modules when it opens.
  return clock.outside(opening);
}
