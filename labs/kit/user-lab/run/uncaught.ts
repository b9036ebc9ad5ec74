/**
 * Gives each uncaught exception and unhandled rejection of a run to the process that caused it.
 *
 * The simulator knows which process is running. On real targets, the processes of several runs share one event loop.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { SimTarget } from '../../targets/sim-target.ts';
import type { Target } from '../../targets/target.ts';

/** @param isThrown It is not a rejection. */
type Handler = (error: unknown, isThrown?: boolean) => void;

const entered = new AsyncLocalStorage<Handler>();
const active = new Set<Uncaught>();

export class Uncaught {
  /** Of the latest incarnation of each process. */
  readonly handlers = new Map<string, Handler>();
  readonly #target: Target;
  readonly #onRejection: Handler;

  /** @param onRejection Gets each rejection, with the handler of its process if that is known. */
  constructor(target: Target, onRejection: (error: unknown, handler: Handler | undefined) => void) {
    this.#target = target;
    this.#onRejection = (error) => onRejection(error, this.#handler);
    if (target.kind === 'sim') (target as SimTarget).world.ignoresRejections = true;
    process.on('unhandledRejection', this.#onRejection);
    // A stream throws the error that has no listener from a tick of its own.
    if (active.size === 0 && !process.hasUncaughtExceptionCaptureCallback())
      process.setUncaughtExceptionCaptureCallback((error) => {
        const [handler] = [...active].flatMap((each) => each.#handler ?? []);
        if (handler !== undefined) handler(error, true);
        else if (!process.emit('uncaughtException', error)) void Promise.reject(error);
      });
    active.add(this);
  }

  /** Runs code of a process. It slows all promises on Node.js 20, so the simulator does without it. */
  within(name: string, action: () => void): void {
    if (this.#target.kind === 'sim') action();
    else entered.run(this.handlers.get(name)!, action);
  }

  stop(): void {
    process.off('unhandledRejection', this.#onRejection);
    if (!active.delete(this) || active.size > 0) return;
    process.setUncaughtExceptionCaptureCallback(null);
    entered.disable();
  }

  get #handler(): Handler | undefined {
    if (this.#target.kind !== 'sim') return entered.getStore();
    return this.handlers.get((this.#target as SimTarget).world.current?.process.name ?? '');
  }
}
