/**
 * The watcher polls the leader every few milliseconds, and starts an election if it does not respond.
 *
 * No fault hits it. In Kafka, this role belongs to the KRaft controller quorum.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import type { Machine } from './queue.ts';

type Call = Machine['call'];
/** Resolves with the new leader. `epoch` increases with each call. */
export type Elect = (machines: readonly string[], call: Call, epoch: number) => Promise<string>;

const LOOK_MS = 5;
const MISSED_MAX = 2;

export class Watcher {
  /** Null before the first election. */
  leader: string | null = null;
  #epoch = 0;

  readonly #onElected: (leader: string) => void;

  constructor(onElected: (leader: string) => void) {
    this.#onElected = onElected;
  }

  async watch(clock: Clock, machines: readonly string[], call: Call, elect: Elect): Promise<never> {
    for (let missed = MISSED_MAX; ; await sleep(clock, LOOK_MS)) {
      if (this.leader !== null) {
        const leads = await call<boolean>(this.leader, 'leads', null).catch(() => null);
        missed = leads === true ? 0 : leads === false ? MISSED_MAX : missed + 1;
      }
      if (missed < MISSED_MAX) continue;
      const elected = await elect(machines, call, ++this.#epoch).catch(() => null);
      // There is no majority. The next poll tries again.
      if (elected === null) continue;
      if (elected !== this.leader) this.#onElected(elected);
      this.leader = elected;
    }
  }
}

/** The responses of the machines that respond. */
export async function answersOf<Answer>(
  machines: readonly string[],
  ask: (name: string) => Promise<Answer>,
): Promise<{ readonly name: string; readonly answer: Answer }[]> {
  const answers = await Promise.allSettled(machines.map(async (name) => ({ name, answer: await ask(name) })));
  return answers.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}
