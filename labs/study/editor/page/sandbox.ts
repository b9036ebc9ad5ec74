/**
 * Runs the editor's worker where it can do no harm.
 *
 * Invariants:
 * - The worker belongs to a sandboxed frame. That has an origin of its own, so it has none of the page's storage, and its
 *   policy allows no request. A worker cannot navigate, and has no WebRTC.
 * - A worker that falls silent, or sends what `protocol.ts` does not allow, is ended. The next request starts another.
 */
import * as v from 'valibot';
import type { EngineParts } from '../../playground/page/engine.ts';
import { type Draft, RESPONSE, type Request, type Response } from '../protocol.ts';

/** A loop in the lab's own code ends itself after 3 s, but a regular expression or an SQL statement cannot. */
export const SILENT_SECONDS_MAX = 15;
/** How long a request waits for a worker that is still busy with a canceled one. */
const BUSY_SECONDS_MAX = 2;
const MESSAGES_MAX = 100_000;

const FRAME = `<!doctype html>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval'; worker-src blob:">
<script>
onmessage = ({ source, data, ports: [port] }) => {
  if (source !== parent) return;
  const worker = new Worker(URL.createObjectURL(new Blob([data], { type: 'text/javascript' })));
  worker.onmessage = ({ data }) => port.postMessage(data);
  worker.onerror = ({ message }) => port.postMessage({ error: String(message) });
  port.onmessage = ({ data }) => worker.postMessage(data);
};
</script>`;

/** The sandbox has ended the worker. */
export type Ended = { readonly kind: 'ended'; readonly cause: 'silent' | 'broken'; readonly message: string };
export type Handler = (response: Response | Ended) => void;

interface Pending {
  readonly request: Request;
  readonly handler: Handler;
  /** The worker has begun with it. */
  hasBegun: boolean;
  messages: number;
}

export class Sandbox {
  readonly #engine: EngineParts;
  #worker: { readonly port: Promise<MessagePort>; readonly end: () => void } | undefined;
  #pending: Pending | undefined;
  /** The requests that the worker has not ended. */
  readonly #open = new Set<number>();
  #lastId = 0;
  #silentSeconds = 0;

  constructor(engine: EngineParts) {
    this.#engine = engine;
  }

  /** Cancels the request before it, whose handler gets nothing more. */
  send(kind: Exclude<Request['kind'], 'stop'>, draft: Draft, handler: Handler): void {
    this.#post({ id: ++this.#lastId, kind, draft }, handler);
  }

  stop(): void {
    if (this.#pending !== undefined) this.#post({ id: ++this.#lastId, kind: 'stop' }, () => {});
  }

  close(): void {
    this.#worker?.end();
    this.#worker = this.#pending = undefined;
    this.#open.clear();
  }

  #post(request: Request, handler: Handler): void {
    this.#pending = { request, handler, hasBegun: this.#open.size === 0, messages: 0 };
    this.#open.add(request.id);
    this.#silentSeconds = 0;
    this.#worker ??= this.#start();
    void this.#worker.port.then((port) => port.postMessage(request));
  }

  #start(): { readonly port: Promise<MessagePort>; readonly end: () => void } {
    const frame = Object.assign(document.createElement('iframe'), { className: 'sandbox', inert: true, srcdoc: FRAME });
    frame.setAttribute('sandbox', 'allow-scripts');
    const loaded = new Promise((resolve) => frame.addEventListener('load', resolve));
    const { port1, port2 } = new MessageChannel();
    // Ticks, and not the clock, because the machine may sleep.
    const watchdog = setInterval(() => this.#tick(), 1000);
    document.body.append(frame);
    port1.onmessage = ({ data }) => this.#receive(Object(data));
    const port = Promise.all([this.#engine.parts(), loaded]).then(([{ script, files }]) => {
      frame.contentWindow?.postMessage(script, '*', [port2]);
      port1.postMessage({ program: 'editor', files });
      return port1;
    });
    const end = (): void => {
      clearInterval(watchdog);
      port1.onmessage = null;
      port1.close();
      frame.remove();
    };
    return { port, end };
  }

  #tick(): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    this.#silentSeconds++;
    if (pending.hasBegun && this.#silentSeconds >= SILENT_SECONDS_MAX) this.#end('silent');
    if (pending.hasBegun || this.#silentSeconds < BUSY_SECONDS_MAX) return;
    this.close();
    if (pending.request.kind !== 'stop') this.#post(pending.request, pending.handler);
  }

  #receive({ ready, answer, error }: { ready?: unknown; answer?: { id?: number }; error?: unknown }): void {
    const pending = this.#pending;
    if (pending === undefined) return this.close();
    if (++pending.messages > MESSAGES_MAX) return this.#end('broken');
    if (ready === true) return;
    const { success, output } = v.safeParse(RESPONSE, answer);
    if (!success || !this.#open.has(answer!.id!)) return this.#end('broken', typeof error === 'string' ? error : '');
    if (output.kind === 'end') this.#open.delete(answer!.id!);
    pending.hasBegun = this.#open.size <= 1;
    if (answer!.id !== pending.request.id) return;
    this.#silentSeconds = 0;
    if (output.kind === 'end') this.#pending = undefined;
    pending.handler(output);
  }

  #end(cause: Ended['cause'], message = ''): void {
    const handler = this.#pending?.handler;
    this.close();
    handler?.({ kind: 'ended', cause, message: message.slice(0, 200).split('\n')[0]! });
  }
}
