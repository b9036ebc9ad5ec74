/**
 * The payments database. It is reached over the simulated network and survives every fault.
 *
 * An effect is recorded in the same step that writes its row, so the history has the order of the table. With the
 * unique constraint, a duplicate is rejected with a normal response, and the order counts as paid.
 */

import { serve } from '../../kit/application/calls.ts';
import type { Recorder } from '../../kit/history/history.ts';
import type { Target } from '../../kit/targets/target.ts';
import { TOPIC } from './producer-app.ts';
import type { PlaySettings, RowSnapshot } from './snapshot.ts';

export const DATABASE = 'database';
/** The customer whose payments always fail. */
export const BROKE = 'broke';

export interface Payment {
  readonly by: string;
  readonly generation: number;
  readonly partition: number;
  readonly key: string | null;
  readonly value: string;
}

export class Database {
  readonly rows: RowSnapshot[] = [];
  readonly #paid = new Set<string>();
  readonly #recorder: Recorder;
  readonly #settings: () => PlaySettings;

  constructor(target: Target, recorder: Recorder, settings: () => PlaySettings) {
    this.#recorder = recorder;
    this.#settings = settings;
    target.app(DATABASE).spawn((ports) => serve(ports, { pay: (payment: Payment) => this.#pay(payment) }));
  }

  #pay({ by, generation, partition, key, value }: Payment): 'paid' | 'paid before' {
    if (key === BROKE) {
      this.#recorder.note(by, { type: 'store', text: `no money for ${value}`, value });
      throw new Error(`${key} has no money`);
    }
    if (this.#settings().unique && this.#paid.has(value)) {
      this.#recorder.note(by, { type: 'store', text: `row of ${value}`, value, answer: 'refused' });
      return 'paid before';
    }
    this.#paid.add(value);
    this.rows.push({ value, key, by });
    this.#recorder.note(by, { type: 'effect', key, value, generation, topic: TOPIC, partition });
    return 'paid';
  }
}
