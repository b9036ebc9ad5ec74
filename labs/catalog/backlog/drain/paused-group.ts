/** A consumer group whose members join with their partitions paused, so that a drain time includes no rebalance. */
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { ClientDriver, ConsumerDriver, ConsumerSettings } from '../../../kit/drivers/driver.ts';
import type { TopicPartition } from '../../../kit/history/history.ts';
import type { Target } from '../../../kit/targets/target.ts';
import type { Environment } from '../app/environment.ts';

const JOIN_POLL_MS = 20;
const JOIN_MS_MAX = 60_000;

interface GroupSettings {
  /** The prefix of the members' process names. */
  readonly name: string;
  readonly size: number;
  readonly timeouts: ConsumerSettings;
  readonly main: (env: Environment) => Promise<void>;
}

export class PausedGroup {
  /** Resolves when all members have an assignment of the same generation, and wait for `resume`. */
  readonly joined: Promise<unknown>;
  /** Resolves after `stop`, or rejects with the error of a member. */
  readonly exited: Promise<unknown>;
  readonly #target: Target;
  readonly #settings: GroupSettings;
  readonly #resumed = Promise.withResolvers<void>();
  readonly #assignedByGeneration = new Map<number, number>();
  #isStable = false;
  #isStopping = false;

  constructor(target: Target, settings: GroupSettings) {
    this.#target = target;
    this.#settings = settings;
    const joins = Array.from({ length: settings.size }, () => Promise.withResolvers<void>());
    this.joined = Promise.all(joins.map(({ promise }) => promise));
    this.exited = Promise.all(joins.map(({ resolve }, member) => settings.main(this.#environment(member, resolve))));
  }

  resume(): void {
    this.#resumed.resolve();
  }

  stop(): void {
    this.#isStopping = true;
    this.resume();
  }

  #environment(member: number, onJoined: () => void): Environment {
    const client = this.#target.app(`${this.#settings.name}${member}`).client('mqlab');
    const isStopping = (): boolean => this.#isStopping;
    return {
      client: { ...client, consumer: (settings) => this.#join(client, settings, onJoined) },
      wait: (ms) => sleep(this.#target.clock, ms),
      step: async () => {},
      get isStopping() {
        return isStopping();
      },
    };
  }

  async #join(client: ClientDriver, settings: ConsumerSettings, onJoined: () => void): Promise<ConsumerDriver> {
    const { clock } = this.#target;
    let paused: readonly TopicPartition[] = [];
    const consumer = await client.consumer({
      ...settings,
      ...this.#settings.timeouts,
      onAssigned: (partitions, generation) => {
        if (this.#isStable) return;
        paused = partitions;
        consumer.pause(paused);
        const assigned = (this.#assignedByGeneration.get(generation) ?? 0) + 1;
        this.#assignedByGeneration.set(generation, assigned);
        this.#isStable = assigned === this.#settings.size;
      },
    });
    for (const deadline = clock.monotonic() + JOIN_MS_MAX; !this.#isStable; await consumer.poll(JOIN_POLL_MS)) {
      if (clock.monotonic() > deadline)
        throw new Error(`The members did not all join the group within ${JOIN_MS_MAX} ms`);
    }
    onJoined();
    await this.#resumed.promise;
    consumer.resume(paused);
    return consumer;
  }
}
