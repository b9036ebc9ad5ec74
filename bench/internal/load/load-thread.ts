/**
 * The worker threads of the load generator. Threads are reused between tasks, because a new thread would spend the
 * start of each run compiling. They are pooled per driver, so that one client does not deoptimize another's code.
 *
 * Invariants: a thread runs one task at a time. It is not reused if its task failed or did not finish. Idle threads do
 * not keep the process alive.
 */
import { Worker } from 'node:worker_threads';
import { type RegisteredCleanup, registerCleanup } from '../../common/cleanup/cleanups.ts';
import type {
  ConsumerReport,
  ConsumerTask,
  FromWorker,
  PeerConsumerTask,
  PeerProducerTask,
  ProducerReport,
  ProducerTask,
  Start,
} from './worker-messages.ts';

type Kind = 'producer' | 'consumer' | 'peer-producer' | 'peer-consumer';
type Report = ProducerReport | ConsumerReport;
type Task = ProducerTask | ConsumerTask | PeerProducerTask | PeerConsumerTask;

/** Literal paths, because the package build finds the programs to bundle by them. */
const WORKERS: Readonly<Record<Kind, URL>> = {
  producer: new URL('./producer-worker.ts', import.meta.url),
  consumer: new URL('./consumer-worker.ts', import.meta.url),
  'peer-producer': new URL('./peer-producer-worker.ts', import.meta.url),
  'peer-consumer': new URL('./peer-consumer-worker.ts', import.meta.url),
};

const IDLE = new Map<string, Worker[]>();

function idleOf(kind: Kind, task: Task): Worker[] {
  const key = 'driver' in task ? `${kind} ${task.driver}` : kind;
  let idle = IDLE.get(key);
  if (idle === undefined) IDLE.set(key, (idle = []));
  return idle;
}

function newWorker(kind: Kind): Worker {
  const worker = new Worker(WORKERS[kind], {
    // Records and callbacks live for milliseconds. A large young generation keeps them from being promoted.
    resourceLimits: { maxYoungGenerationSizeMb: 96 },
  });
  worker.setMaxListeners(20);
  return worker;
}

/** Stops the threads before their topic is deleted. A running client would auto-create the topic again. */
export function stopOnExit(threads: () => readonly LoadThread[]): RegisteredCleanup {
  return registerCleanup({
    run: async () => void (await Promise.all(threads().map((thread) => thread.end()))),
    leftovers: () => null,
  });
}

/** One task on a thread, from start to report. An error in the thread rejects the pending promises. */
export class LoadThread {
  readonly ready: Promise<void>;
  readonly report: Promise<Report>;
  /** The number of records that a peer's consumer has received. */
  progress = 0;
  private readonly worker: Worker;
  private readonly idle: Worker[];
  private isOver = false;
  private readonly detach: () => void;

  static take(kind: 'producer', task: ProducerTask): LoadThread;
  static take(kind: 'consumer', task: ConsumerTask): LoadThread;
  static take(kind: 'peer-producer', task: PeerProducerTask): LoadThread;
  static take(kind: 'peer-consumer', task: PeerConsumerTask): LoadThread;
  static take(kind: Kind, task: Task): LoadThread {
    const idle = idleOf(kind, task);
    return new LoadThread(kind, idle, idle.pop() ?? newWorker(kind), task);
  }

  private constructor(kind: Kind, idle: Worker[], worker: Worker, task: Task) {
    this.idle = idle;
    this.worker = worker;
    const ready = Promise.withResolvers<void>();
    const report = Promise.withResolvers<Report>();
    const onMessage = (message: FromWorker): void => {
      if (message.kind === 'ready') return ready.resolve();
      if (message.kind === 'progress') {
        this.progress = message.records;
        return;
      }
      this.isOver = true;
      report.resolve(message);
    };
    const onError = (error: Error): void => {
      ready.reject(error);
      report.reject(error);
    };
    const onExit = (): void => onError(new Error(`A ${kind} thread of the load generator exited early`));
    worker.on('message', onMessage).on('error', onError).on('exit', onExit);
    this.detach = () => worker.off('message', onMessage).off('error', onError).off('exit', onExit);
    this.ready = ready.promise;
    this.report = report.promise;
    // Avoids unhandled rejections. Callers that await these promises still see the error.
    for (const each of [this.ready, this.report]) each.catch(() => {});
    worker.ref();
    worker.postMessage({ kind: 'task', task });
  }

  start(start: Start): void {
    this.worker.postMessage(start);
  }

  stop(): void {
    this.worker.postMessage({ kind: 'stop' });
  }

  /** Gives a following consumer time to receive the records in flight. */
  stopAfter(ms: number): void {
    setTimeout(() => this.stop(), ms);
  }

  async end(): Promise<void> {
    this.detach();
    if (this.isOver) {
      this.worker.unref();
      this.idle.push(this.worker);
    } else await this.worker.terminate();
  }
}
