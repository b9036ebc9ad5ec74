/** Checks one case, and asks the oracle what has really happened. */
import { CheckSetupError, type ServiceResult } from '../../../service/result.ts';
import { simulate } from '../simulate.ts';
import type { MachineState } from '../state.ts';
import { type Bounds, VirtualClock } from '../virtual-clock.ts';
import { seededDatabase } from './business.ts';
import type { Case } from './cases.ts';
import { damageOf } from './oracle.ts';
import { optionsOf, scriptsOf } from './service.ts';
import type { Stalls } from './stuck.ts';

/** The time limit of a default check is 30 minutes. */
const BOUNDS: Bounds = { msMax: 35 * 60_000, stepsMax: 3_000_000 };
/** After the check, the servers notice the closed connections within this time, and requeue their deliveries. */
const CLOSE_MS = 100;

export interface Trial {
  /** `error` is an exception in the engine, or a check without an end. */
  readonly verdict: ServiceResult['verdict'] | 'setup-error' | 'error';
  readonly warnings: readonly string[];
  /** Of the violations. */
  readonly causes: readonly (string | undefined)[];
  readonly damage: readonly string[];
  /** Why the service stopped handling messages, if it did. */
  readonly stalls: readonly string[];
  readonly faults: number;
  /** What the check has reported. */
  readonly lines: readonly string[];
}

type Report = Omit<Trial, 'damage' | 'stalls'>;

export async function trialOf({ design, conditions, check }: Case): Promise<Trial> {
  const clock = new VirtualClock();
  const states: MachineState[] = [];
  const stalls: Stalls = new Map();
  const simulation = {
    ...conditions,
    ...BOUNDS,
    clock,
    databaseOf: () => seededDatabase(design),
    onMachine: (state: MachineState) => states.push(state),
  };
  const report = await simulate(scriptsOf(design, stalls), { ...optionsOf(design), ...check }, simulation).then(
    ofResult,
    ofError,
  );
  // Its service may still be running.
  if (report.verdict === 'error') return { ...report, damage: [], stalls: [] };
  await clock.run(() => clock.sleep(CLOSE_MS));
  return { ...report, damage: states.flatMap((state) => damageOf(design.stages, state)), stalls: [...stalls.values()] };
}

function ofResult({ verdict, reason, violations, warnings, faults }: ServiceResult): Report {
  const findings = [...violations, ...warnings].flatMap((each) => [
    'fault' in each ? `${each.kind} under ${each.fault}: ${each.headline}` : `warning ${each.kind}: ${each.text}`,
    ...(each.story ?? []).map(({ text }) => `  ${text}`),
  ]);
  return {
    verdict,
    warnings: warnings.map(({ kind }) => kind),
    causes: violations.map(({ causeId }) => causeId),
    faults: faults.tried,
    lines: [reason ?? [], findings].flat(),
  };
}

function ofError(error: Error): Report {
  const isSetup = error instanceof CheckSetupError;
  const lines = (isSetup ? error.message : error.stack!).split('\n');
  return { verdict: isSetup ? 'setup-error' : 'error', warnings: [], causes: [], faults: 0, lines };
}
