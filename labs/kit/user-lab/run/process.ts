/** One incarnation of a consumer process that runs the user's code. */
import { ProcessEnded } from '@mqlab/core/ports/sim/process.ts';
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import type * as v from 'valibot';
import { Exit, type Life } from '../../application/members.ts';
import type { RunContext } from '../../lab.ts';
import type { LabFault } from '../define-lab.ts';
import type { Setup } from '../file/definition.ts';
import { checked, type LabFileError } from '../file/lab-error.ts';
import { Instance } from '../file/program.ts';
import type { UserPlan } from '../plan.ts';
import type { Activity } from './activity.ts';

const CALLS_IN_FLIGHT_MAX = 10_000;

/** What the processes of a run share. */
export interface Run extends RunContext {
  readonly setup: Setup;
  readonly plan: UserPlan;
  readonly activity: Activity;
  /** Ends the run with an error. */
  readonly fail: (error: LabFileError) => void;
  /** Receives the output of `console`. */
  readonly log?: (line: string) => void;
}

/** The error of a failed request. If the application does not catch it, the process crashes and the run continues. */
export class RequestError extends ProcessEnded {
  readonly crash: () => void;

  constructor(message: string, process: UserProcess) {
    super(process.life.name);
    this.name = 'RequestError';
    this.message = message;
    this.crash = () => process.crash();
  }
}

export class UserProcess {
  readonly run: Run;
  readonly life: Life;
  readonly instance: Instance;
  /** For latencies. It is separate from `Math.random`, so that the user's use of that changes no latency. */
  readonly random: SimRandom;
  /** The faults that wait for the next suitable call, with their durations. */
  readonly armed = new Map<LabFault, number>();
  /** Rejects when the process crashes by its own doing. */
  readonly crashed = Promise.withResolvers<never>();
  /** Resolves when the application has finished its graceful shutdown. */
  readonly exit = Promise.withResolvers<void>();
  /** The calls in flight, without `poll`. */
  calls = 0;
  /** When the last `poll` returned, or null during one. */
  polledAtMs: number | null;
  /** Its poll loop may start work when some time has passed, so it never counts as finished. */
  readsClock = false;
  usesAutoCommit = false;

  /** @param number Distinguishes the incarnations of a run. */
  constructor(run: Run, life: Life, number: number) {
    this.run = run;
    this.life = life;
    const { timing = 0 } = run.plan;
    this.random = new SimRandom(run.seed, `latency ${timing} ${number}`);
    this.polledAtMs = run.target.clock.monotonic();
    const random = new SimRandom(run.seed, `user ${timing} ${number}`);
    const log = (text: string): void => run.log?.(`${life.name}: ${text}`);
    this.instance = new Instance(run.setup.program, { now: this.now, random: () => random.float(), log }, run.fail);
    this.crashed.promise.catch(() => {});
  }

  readonly now = (): number => {
    this.readsClock = true;
    return this.run.target.clock.now();
  };

  crash(): void {
    this.crashed.reject(new Exit());
  }

  /** Handles an exception that the user's code did not catch. */
  onUncaught(error: unknown): void {
    if (!this.life.isCurrent) return;
    const cause = requestErrorIn(error);
    if (cause === undefined) this.run.fail(this.instance.located(error));
    else this.crash();
  }

  /** Validates an argument. A mistake fails the run, so that the application's error handling cannot hide it. */
  argument<Schema extends v.GenericSchema>(schema: Schema, value: unknown, name: string): v.InferOutput<Schema> {
    try {
      return checked(schema, value, name);
    } catch (error) {
      return this.instance.refuse((error as Error).message);
    }
  }

  /** Tracks a call that takes about `ms`. */
  call<Result>(perform: () => Promise<Result>, ms = 0): Promise<Result> {
    if (++this.calls > CALLS_IN_FLIGHT_MAX)
      this.instance.refuse(`more than ${CALLS_IN_FLIGHT_MAX} calls are in flight. Is an await missing?`);
    this.run.activity.call(ms);
    return perform().finally(() => this.calls--);
  }

  /** Lets an armed fault take effect. Returns its duration, or undefined if it is not armed. */
  fire(kind: LabFault): number | undefined {
    const ms = this.armed.get(kind);
    if (ms === undefined) return undefined;
    this.armed.delete(kind);
    this.run.recorder.reach(kind);
    this.run.activity.advance(ms);
    return ms;
  }
}

/** The error itself, or its cause if the application has wrapped it. */
export function requestErrorIn(error: unknown): RequestError | undefined {
  return [error, (error as Error | undefined)?.cause].find((each) => each instanceof RequestError);
}
