/** Writes the events of one consumer into the history. */
import type { Answer, CommitOffset } from '../../kit/drivers/driver.ts';
import type { Call, Recorder, SeenRecord } from '../../kit/history/history.ts';
import type { Journal } from './app/journal.ts';
import type { StoreAnswer } from './app/stores.ts';
import type { Job } from './app/worker.ts';
import type { Observer } from './observer.ts';
import { GOALS } from './observer.ts';
import { GROUP } from './settings.ts';

export interface Progress {
  /** Called after each effect and acknowledged commit. */
  readonly onStep: () => void;
  readonly onCommitted: (offset: number) => void;
}

export class RecordingJournal implements Journal {
  readonly #app: string;
  readonly #group: string;
  readonly #recorder: Recorder;
  readonly #observer: Observer;
  readonly #progress: Progress;
  /** In-flight commits. A crash leaves them open. */
  readonly #open = new Set<Call>();

  constructor(app: string, recorder: Recorder, observer: Observer, progress: Progress, group: string = GROUP) {
    this.#group = group;
    this.#app = app;
    this.#recorder = recorder;
    this.#observer = observer;
    this.#progress = progress;
  }

  polled(records: readonly SeenRecord[]): void {
    const seen = records.map(({ topic, partition, offset, key, value }) => ({ topic, partition, offset, key, value }));
    this.#recorder.note(this.#app, { type: 'poll', records: seen });
    this.#observer.polled(this.#app, seen);
  }

  committing(at: CommitOffset, generation: number): (answer: Answer) => void {
    const call = this.#recorder.invoke(this.#app, { type: 'commit', group: this.#group, ...at, generation });
    this.#open.add(call);
    return (answer) => {
      if (!this.#open.delete(call)) return;
      if (answer.outcome !== 'ok') this.#recorder[answer.outcome](call, answer.error);
      else {
        this.#recorder.ok(call);
        this.#progress.onCommitted(at.offset);
        this.#progress.onStep();
      }
    };
  }

  assigned(partitions: CommitPartitions, generation: number): void {
    this.#recorder.note(this.#app, { type: 'assign', group: this.#group, generation, partitions });
    if (this.#app === 'c2' && partitions.length > 0) this.#observer.reach(GOALS.takeover);
  }

  revoked(partitions: CommitPartitions, generation: number): void {
    this.#recorder.note(this.#app, { type: 'revoke', group: this.#group, generation, partitions });
    this.#observer.ended(this.#app, 'revoke');
  }

  reach(goal: string): void {
    this.#observer.reach(goal);
  }

  /** Records a worker's write to the store. */
  worked(worker: number, job: Job, result: StoreAnswer): void {
    const { topic, partition, key, value, generation, offset } = job;
    const effect = { type: 'effect', key, value, generation, topic, partition } as const;
    const process = `${this.#app}/w${worker}`;
    if (result === 'made') {
      this.#recorder.note(process, effect);
      this.#observer.effect(this.#app, offset, value);
      this.#progress.onStep();
    } else {
      this.#recorder.fail(
        this.#recorder.invoke(process, effect),
        result === 'repeat' ? 'refused: a repeat' : 'refused: no owner any more',
      );
      this.#observer.done(this.#app, offset);
      this.#observer.reach(GOALS.refused);
    }
  }
}

type CommitPartitions = Parameters<Journal['assigned']>[0];
