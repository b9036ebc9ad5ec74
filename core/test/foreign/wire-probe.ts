// A client built from Apache Kafka's message classes (java/WireProbe.java). It encodes requests and decodes responses
// at exactly the given version, as JSON with Kafka's field names. One JVM serves all brokers and connections.
import { type ChildProcess, spawn } from 'node:child_process';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { sharedClasses } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import type { AnyApi } from '../../rpc/request-codec.ts';
import { kafkaClasspath } from './java.ts';
import { type Body, fill, type Json } from './wire-json.ts';

export type { Body, Json };

export type Outcome =
  | { readonly kind: 'answer'; readonly answer: Json }
  | { readonly kind: 'frame'; readonly frame: Buffer }
  /** The broker closed the connection, the request timed out, or no response was expected. */
  | { readonly kind: 'closed' | 'timeout' | 'quiet' }
  /** Kafka's classes rejected the request body or could not decode the response. */
  | { readonly kind: 'failed'; readonly message: string };

interface ProbeCall {
  readonly address: string;
  readonly connection?: string;
  readonly clientId?: string;
  readonly timeoutMs?: number;
  /** No response is expected. Waits this long for the connection to close. */
  readonly quietMs?: number;
}

export class WireProbe {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (outcome: Outcome) => void>();
  #lastId = 0;
  #rest = '';
  #stderr = '';

  constructor() {
    const at = kafkaClasspath();
    if ('missing' in at) throw new Error(at.missing);
    const args = [
      '-Dfile.encoding=UTF-8',
      '-Xmx256m',
      ...QUICK_JVM,
      ...sharedClasses(),
      '-cp',
      at.classpath,
      'WireProbe',
    ];
    this.#child = spawn('java', args, { stdio: 'pipe' });
    process.once('exit', this.#kill);
    this.#child.stdout!.setEncoding('utf8').on('data', (text: string) => {
      const lines = (this.#rest + text).split('\n');
      this.#rest = lines.pop()!;
      for (const line of lines) this.#take(line);
    });
    this.#child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-4000);
    });
    this.#child.stdin!.on('error', () => {});
    this.#child.once('close', () => {
      for (const settle of this.#waiting.values())
        settle({ kind: 'failed', message: `the probe ended: ${this.#stderr}` });
      this.#waiting.clear();
    });
  }

  readonly #kill = (): void => void this.#child.kill('SIGKILL');

  request(api: AnyApi, version: number, body: Body, call: ProbeCall): Promise<Outcome> {
    const createTopicWithRecords = fill(api.request.fields, body, version, api.request.isFlexible(version));
    return this.#send({ ...call, api: api.name, key: api.key, version, body: createTopicWithRecords });
  }

  /** A raw frame without its size. The response has the same form. */
  frame(bytes: Uint8Array, call: ProbeCall): Promise<Outcome> {
    return this.#send({ ...call, frame: Buffer.from(bytes).toString('hex') });
  }

  /** Closes one connection. */
  async disconnect(call: ProbeCall): Promise<void> {
    await this.#send({ ...call, disconnect: true });
  }

  close(): void {
    process.off('exit', this.#kill);
    this.#child.kill('SIGKILL');
  }

  #send(call: Record<string, unknown>): Promise<Outcome> {
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      const line = JSON.stringify({ connection: 'main', ...call, id }).replaceAll(/"float64:([^"]*)"/g, '$1');
      this.#child.stdin!.write(`${line}\n`);
    });
  }

  #take(line: string): void {
    const {
      id,
      answer: response,
      frame,
      outcome,
      message,
    } = JSON.parse(line) as {
      id: number;
      answer?: Json;
      frame?: string;
      outcome?: 'closed' | 'timeout' | 'quiet' | 'failed';
      message?: string;
    };
    const settle = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (response !== undefined) settle?.({ kind: 'answer', answer: response });
    else if (frame !== undefined) settle?.({ kind: 'frame', frame: Buffer.from(frame, 'hex') });
    else if (outcome === 'failed') settle?.({ kind: 'failed', message: message ?? '' });
    else settle?.({ kind: outcome! });
  }
}
