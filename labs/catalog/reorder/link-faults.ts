/**
 * Fires faults on the link between producer and broker. Each starts before a send and ends some milliseconds later.
 *
 * Invariant: a fault is recorded when it takes effect, with whether sends were in flight. Faults run one at a time.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { leaderAfter } from '../../kit/application/failover.ts';
import type { Recorder } from '../../kit/history/history.ts';
import { leaderOf, type Target } from '../../kit/targets/target.ts';
import type { LinkFault, LinkFaultKind } from './plan.ts';

/** Any fault fired while sends were in flight. */
export const FAULT_IN_FLIGHT = 'fault in flight';
export const OTHER_LEADER = 'another leader was elected';
/** Scales the simulator's durations, because real processes send more slowly. */
const SLOWER = { sim: 1, local: 4, external: 4 } as const;

interface LinkFaultSettings {
  readonly target: Target;
  readonly recorder: Recorder;
  /** The producer's process. */
  readonly app: string;
  /** The topic whose partition 0 leader is killed. */
  readonly topic: string;
}

export class LinkFaults {
  readonly #faults: readonly LinkFault[];
  readonly #settings: LinkFaultSettings;
  #last: Promise<void> = Promise.resolve();
  #steps = 0;

  constructor(faults: readonly LinkFault[], settings: LinkFaultSettings) {
    this.#faults = faults;
    this.#settings = settings;
  }

  /** Call before each send to start the faults that are due. */
  step(): void {
    const step = this.#steps++;
    for (const fault of this.#faults) {
      if (fault.step === step) this.#last = this.#last.then(() => this.#strike(fault));
    }
  }

  /** Resolves when all started faults have ended. */
  done(): Promise<void> {
    return this.#last;
  }

  async #strike({ kind, deadMs }: LinkFault): Promise<void> {
    const { target, app, topic } = this.#settings;
    if (kind === 'drop-response') {
      // By then the request is sent, and its response has not arrived.
      await sleep(target.clock, 0);
      this.#note(kind);
      target.dropNextResponse(app);
      return;
    }
    target.cutLink(app, kind === 'lose-answers' ? 'to-app' : 'to-broker');
    await sleep(target.clock, deadMs * SLOWER[target.kind]);
    this.#note(kind);
    const leader = kind === 'kill-leader' ? await leaderOf(target, topic, 0) : null;
    if (kind === 'kill-broker') await target.killBroker();
    if (leader !== null) await target.killBroker(leader);
    target.breakLink(app);
    target.healLink(app);
    if (kind === 'kill-broker') await target.startBroker();
    if (leader === null) return;
    const next = await leaderAfter(target, topic, 0, leader);
    if (next !== null) this.#settings.recorder.reach(OTHER_LEADER);
    await target.startBroker(leader);
  }

  #note(kind: LinkFaultKind): void {
    const { recorder, app } = this.#settings;
    const inFlight = recorder.inFlight(({ data }) => data.type === 'send');
    recorder.note('kit', { type: 'fault', kind, detail: app, inFlight });
    if (inFlight) recorder.reach(FAULT_IN_FLIGHT);
  }
}
