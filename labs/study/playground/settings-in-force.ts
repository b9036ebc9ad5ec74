/**
 * The effective and the requested settings of a session. A topic setting takes effect when the cluster has applied it.
 * An application setting takes effect immediately.
 */

import type { Target } from '../../kit/targets/target.ts';
import { changeTopic } from './operator.ts';
import { settingText, withSetting } from './plan.ts';
import type { PlayEvent, PlaySettings } from './snapshot.ts';

export class SettingsInForce {
  readonly #target: Target;
  readonly #emit: (event: Omit<PlayEvent, 'at'>) => void;
  /** Recreates the producer with the new settings. */
  readonly #onProducer: () => void;
  /** Changes that the cluster has not responded to yet. */
  readonly #asked = new Map<keyof PlaySettings, string>();
  #now: PlaySettings;

  constructor(
    target: Target,
    first: PlaySettings,
    emit: (event: Omit<PlayEvent, 'at'>) => void,
    onProducer: () => void,
  ) {
    this.#target = target;
    this.#now = first;
    this.#emit = emit;
    this.#onProducer = onProducer;
  }

  get now(): PlaySettings {
    return this.#now;
  }

  get wanted(): PlaySettings {
    return [...this.#asked].reduce((wanted, [name, value]) => withSetting(wanted, name, value), this.#now);
  }

  /** Requests a change. `value` is in token syntax. */
  ask(name: keyof PlaySettings, value: string): void {
    const next = withSetting(this.#now, name, value);
    if (settingText(next, name) === settingText(this.wanted, name)) return;
    switch (name) {
      case 'minInSync':
      case 'unclean':
      case 'partitions':
        this.#asked.set(name, value);
        changeTopic(this.#target, next, name, (refusal) => {
          if (this.#asked.get(name) === value) this.#asked.delete(name);
          if (refusal === null) this.#take(name, value);
          else this.#emit({ kind: 'not-set', text: `${name}=${value}`, values: [refusal] });
        });
        return;
      default:
        this.#take(name, value);
        if (name === 'acks' || name === 'idempotence') this.#onProducer();
    }
  }

  #take(name: keyof PlaySettings, value: string): void {
    this.#now = withSetting(this.#now, name, value);
    this.#emit({ kind: 'setting', text: `${name}=${value}` });
  }
}
