/**
 * Sends requests to a worker program that responds once to each.
 *
 * Invariants: at most one request runs, and at most one waits. Only the outcome of the latest request is delivered.
 */
import type { Engine, RunningProgram } from './page/engine.ts';

export type Outcome<Response> = { readonly response?: Response; readonly error?: string };
type Job<Request, Response> = { readonly request: Request; readonly deliver: (outcome: Outcome<Response>) => void };

export class LatestRequest<Request, Response> {
  readonly #engine: Engine;
  readonly #program: string;
  #worker?: Promise<RunningProgram<Request>>;
  #running?: Job<Request, Response>;
  #latest?: Job<Request, Response>;

  constructor(engine: Engine, program: string) {
    this.#engine = engine;
    this.#program = program;
  }

  send(request: Request, deliver: (outcome: Outcome<Response>) => void): void {
    this.#latest = { request, deliver };
    if (this.#running === undefined) this.#run(this.#latest);
  }

  /** Drops all requests. A simulation cannot be interrupted, so a busy worker is terminated. */
  cancel(): void {
    if (this.#running !== undefined) this.close();
  }

  /** Drops all requests and terminates the worker. A later request starts a new one. */
  close(): void {
    this.#running = this.#latest = undefined;
    this.#terminate();
  }

  #terminate(): void {
    this.#worker?.then((worker) => worker.end()).catch(() => {});
    this.#worker = undefined;
  }

  #run(job: Job<Request, Response>): void {
    this.#running = job;
    const settle = (outcome: Outcome<Response>): void => {
      if (worker === this.#worker) this.#settle(outcome);
    };
    const worker = (this.#worker ??= this.#engine.start<Request, Response>(this.#program, {
      onMessage: (response) => settle({ response }),
      onError: (error) => settle({ error }),
    }));
    worker.then((started) => started.post(job.request)).catch((error) => settle({ error: String(error) }));
  }

  #settle(outcome: Outcome<Response>): void {
    const finished = this.#running;
    this.#running = undefined;
    // A failed simulation may have left tasks behind.
    if (outcome.error !== undefined) this.#terminate();
    if (finished === undefined) return;
    if (finished === this.#latest) finished.deliver(outcome);
    else this.#run(this.#latest!);
  }
}
