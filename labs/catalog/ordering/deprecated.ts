/** The exports of the former `crew.ts`, `sim-crew.ts` and `process-crew.ts`, as adapters over `Members`. */
import type { Members } from '../../kit/application/members.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Setup } from './app/setup.ts';
import type { Store } from './app/stores.ts';
import { childConsumer } from './child-consumer.ts';
import { type ConsumerMain, type OrderingRun, simulatedConsumer, supervise } from './consumers.ts';
import type { Observer } from './observer.ts';
import type { OrderingPlan } from './plan.ts';
import type { Progress } from './recording-journal.ts';

export { type Progress as CrewEvents, RecordingJournal } from './recording-journal.ts';
export { GROUP, type Pace, REAL_PACE, SIM_PACE, TOPIC } from './settings.ts';

/** @deprecated Use `Members`. */
export type Crew = Pick<Adapter, keyof Adapter>;

class Adapter {
  readonly #supervise: (name: string) => Members;
  /** `Members` needs its names in advance, so each name has its own. */
  readonly #members = new Map<string, Members>();

  constructor(run: OrderingRun, main: ConsumerMain) {
    this.#supervise = (name) => supervise(run, main, { names: [name], faults: [] });
  }

  start(name: string): void {
    if (!this.#members.has(name)) this.#members.set(name, this.#supervise(name));
    this.#members.get(name)!.start(name);
  }

  readonly crash = async (name: string): Promise<void> => this.#members.get(name)?.crash(name);
  readonly pause = (name: string): void => this.#members.get(name)?.pause(name);
  readonly resume = (name: string): void => this.#members.get(name)?.resume(name);
  readonly stop = (name: string): void => this.#members.get(name)?.requestStop(name);
  readonly isRunning = (name: string): boolean => this.#members.get(name)?.isRunning(name) ?? false;

  async close(): Promise<void> {
    const all = [...this.#members.values()];
    this.#members.clear();
    await Promise.all(all.map((members) => members.close()));
  }
}

/** @deprecated Use `supervise` with `simulatedConsumer`. */
export class SimCrew extends Adapter {
  constructor(
    plan: OrderingPlan,
    setup: Setup,
    context: RunContext,
    store: Store,
    observer: Observer,
    progress: Progress,
  ) {
    super({ plan, setup, context, observer, progress }, simulatedConsumer(store));
  }
}

/** @deprecated Use `supervise` with `childConsumer`. */
export class ProcessCrew extends Adapter {
  failure: Error | null = null;

  static open(...args: ConstructorParameters<typeof ProcessCrew>): ProcessCrew {
    if (args[1].store !== 'plain') throw new Error('Real processes support only the plain store');
    return new ProcessCrew(...args);
  }

  constructor(plan: OrderingPlan, setup: Setup, context: RunContext, observer: Observer, progress: Progress) {
    super({ plan, setup, context, observer, progress }, (...args) =>
      childConsumer(...args).catch((error: Error) => {
        this.failure ??= error;
      }),
    );
  }

  override async close(): Promise<void> {
    await super.close();
    if (this.failure !== null) throw this.failure;
  }
}
