/**
 * Defines the Node globals that a web worker lacks: `Buffer`, `process` and `setImmediate`. Import it before anything
 * else.
 *
 * Invariant: before a `setImmediate` callback starts, the previous one's microtasks have run and its unhandled
 * rejections have been reported. `sim/turns.ts` depends on this. Browsers report rejections in a separate task at the
 * end of the queue, so each callback takes two consecutive tasks.
 */
import { Buffer } from './buffer.ts';

type Callback = () => void;
type RejectionListener = (reason: unknown, promise: Promise<unknown>) => void;
type Rejection = { readonly reason: unknown; readonly promise: Promise<unknown>; preventDefault(): void };

const waiting: Callback[] = [];
let first = 0;
const { port1, port2 } = new MessageChannel();
let isSettled = false;

/** A task of the scheduler costs half as much as a message. Safari has no scheduler. */
const scheduler: { postTask(task: Callback, options: object): void } | undefined = Reflect.get(globalThis, 'scheduler');
const BACKGROUND = { priority: 'background' };
const queueTurn = (): void => (scheduler ? scheduler.postTask(turn, BACKGROUND) : port2.postMessage(0));
port1.onmessage = turn;

function turn(): void {
  isSettled = !isSettled;
  if (isSettled) return queueTurn();
  const callback = waiting[first++];
  if (first === waiting.length) waiting.length = first = 0;
  else queueTurn();
  try {
    callback?.();
  } catch (error) {
    // The scheduler would turn it into a rejection.
    Reflect.get(globalThis, 'reportError')(error);
  }
}

function setImmediate(callback: Callback): void {
  waiting.push(callback);
  if (waiting.length - first === 1) queueTurn();
}

const listeners = new Set<RejectionListener>();
(globalThis as unknown as EventTarget).addEventListener('unhandledrejection', (event) => {
  const { reason, promise } = event as unknown as Rejection;
  if (listeners.size > 0) event.preventDefault();
  for (const listener of listeners) listener(reason, promise);
});

let onUncaught: ((error: unknown) => void) | null = null;
(globalThis as unknown as EventTarget).addEventListener('error', (event) => {
  if (onUncaught !== null) event.preventDefault();
  onUncaught?.(Reflect.get(event, 'error'));
});

const process = {
  platform: 'browser',
  env: {},
  argv: [],
  versions: {},
  pid: 1,
  cwd: () => '/',
  emitWarning: () => {},
  nextTick: queueMicrotask,
  memoryUsage: () => ({ rss: 0, heapUsed: 0, heapTotal: 0, external: 0, arrayBuffers: 0 }),
  hasUncaughtExceptionCaptureCallback: () => onUncaught !== null,
  setUncaughtExceptionCaptureCallback: (callback: typeof onUncaught) => void (onUncaught = callback),
  emit: () => false,
  listeners: () => [...listeners],
  removeAllListeners: () => listeners.clear(),
  on: (_name: string, listener: RejectionListener) => listeners.add(listener),
  off: (_name: string, listener: RejectionListener) => listeners.delete(listener),
};

Object.assign(globalThis, { Buffer, global: globalThis, process, setImmediate });
