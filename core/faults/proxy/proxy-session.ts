/**
 * One client connection of the proxy: it reads requests, applies the rules, and forwards them to one broker.
 *
 * Invariants:
 * - Requests are forwarded in order. Nothing is read behind a request that is delayed or held, except to notice that
 *   the client has closed.
 * - A request that no rule or translator needs is streamed as it arrives.
 * - Reading stops while either side is slow, or too many requests are in flight.
 */
import type { Clock } from '../../ports/clock.ts';
import { type Connection, relay } from '../../ports/network.ts';
import { Fetch } from '../../protocol/messages/01-fetch.ts';
import { ApiVersions } from '../../protocol/messages/18-api-versions.ts';
import type { Api } from '../../protocol/schema.ts';
import { WireError } from '../../protocol/wire-error.ts';
import { type AfterFrame, FrameAssembler, type FramePieces } from '../../rpc/frame-assembler.ts';
import { decodeResponse, encodeRequest, REQUEST_BYTES_MIN, unsupportedApiVersions } from '../../rpc/request-codec.ts';
import type { SaslLogin } from '../../security/sasl-login.ts';
import type { FaultSource } from '../fault-source.ts';
import { QUEUED_BYTES_MAX, relayFrame } from '../frames.ts';
import { type Ending, isIdle, needsBody, type Plan, type Site, screen } from '../screen.ts';
import { carriesAddresses } from './addresses.ts';
import { type AwaitedResponse, BrokerConnection } from './broker-connection.ts';
import { fetchFilter } from './fetch-stream.ts';
import { type RequestStart, readHeader, readRequestStart } from './request-start.ts';
import type { Expected } from './response-pipe.ts';
import type { ResponseRewriter } from './response-rewriter.ts';
import type { Message, Translator } from './translator.ts';

/** The default of `socket.request.max.bytes`. */
const REQUEST_BYTES_MAX = 100 * 1024 * 1024;
const IN_FLIGHT_MAX = 1024;

interface SessionParts {
  readonly clusterPorts: { readonly clock: Clock; readonly login?: SaslLogin | undefined };
  readonly faults: FaultSource;
  readonly rewriter: ResponseRewriter;
  readonly translator: Translator | undefined;
  readonly id: number;
  connect(): Promise<{ readonly connection: Connection; readonly nodeId: number }>;
  onError(error: unknown): void;
  onClosed(): void;
}

type Serve = Extract<Plan, { kind: 'serve' }>;

export class ProxySession {
  private readonly client: Connection;
  private readonly parts: SessionParts;
  private readonly assembler: FrameAssembler;
  /** Both are set before the first request is read. */
  private broker: BrokerConnection | undefined;
  private site!: Site;
  /** `waiting` is for the broker connection, authentication or a rule. `ignoring` discards all further requests. */
  private state: 'reading' | 'waiting' | 'full' | 'ignoring' | 'aborted' = 'reading';
  private isPaused = false;
  private isClientClosed = false;
  /** Set while a request is held. */
  private onClientClosed: (() => void) | null = null;

  constructor(client: Connection, parts: SessionParts) {
    this.client = client;
    this.parts = parts;
    this.assembler = new FrameAssembler(
      {
        frameBytesMin: REQUEST_BYTES_MIN,
        frameBytesMax: REQUEST_BYTES_MAX,
        ownership: 'borrowed',
        stream: (start, frameBytes) => this.stream(start, frameBytes),
      },
      (frame) => {
        this.onRequest(frame);
        return this.afterRequest();
      },
    );
    this.assembler.stop();
    this.wait(this.connect(), () => {});
    this.updateFlow();
    client.start({
      onData: (chunk) => {
        if (this.state !== 'ignoring' && this.state !== 'aborted') this.guarded(() => this.assembler.push(chunk));
      },
      onDrain: () => {
        this.broker?.responses.updateFlow();
        this.onProgress();
      },
      onClose: () => {
        this.isClientClosed = true;
        this.onClientClosed?.();
        this.onProgress();
      },
    });
  }

  /** Closes both connections and forwards nothing more. */
  abort(): void {
    if (this.state === 'aborted') return;
    this.state = 'aborted';
    this.onClientClosed?.();
    this.client.destroy();
    this.broker?.close('destroy');
    this.parts.onClosed();
  }

  private async connect(): Promise<void> {
    const { clusterPorts, id, rewriter } = this.parts;
    const { connection, nodeId } = await this.parts.connect();
    const events = { onProgress: () => this.onProgress(), onError: (error: unknown) => this.fail(error) };
    this.broker = new BrokerConnection(clusterPorts, connection, this.client, events);
    if (this.state === 'aborted') return this.broker.close('destroy');
    this.site = {
      broker: nodeId,
      connection: id,
      topicNameOf: rewriter.topicNameOf,
      whenClosed: (listener) => this.watchClient(listener),
    };
    if (this.broker.needsLogin) await this.broker.logIn();
  }

  private watchClient(listener: () => void): () => void {
    this.onClientClosed = listener;
    if (this.isClientClosed) listener();
    return () => {
      this.onClientClosed = null;
    };
  }

  private stream(start: Buffer, frameBytes: number): FramePieces | null {
    const { faults, translator } = this.parts;
    const { connection, needsLogin } = this.broker!;
    let request: RequestStart;
    try {
      request = readRequestStart(start);
    } catch (error) {
      if (error instanceof WireError) return null;
      throw error;
    }
    if (translator !== undefined || needsLogin || this.isUnsafe(request)) return null;
    if (request.isKnown && needsBody(faults.interest, request.api!)) return null;
    if (!isIdle(faults.interest)) void screen(faults, start, this.site, frameBytes);
    let isFirst = true;
    return (piece, isLast) => {
      if (isFirst) {
        this.expect(request, {});
        relayFrame(connection, piece, frameBytes);
      } else relay(connection, piece);
      isFirst = false;
      return isLast ? this.afterRequest() : 'continue';
    };
  }

  private onRequest(received: Buffer): void {
    const { faults, translator } = this.parts;
    const frame = translator?.upgrade?.(received) ?? received;
    const plan = isIdle(faults.interest) ? { kind: 'serve' as const, frame } : screen(faults, frame, this.site);
    if (plan instanceof Promise) this.wait(plan, (settled) => this.carryOut(settled));
    else this.carryOut(plan);
  }

  private carryOut(plan: Plan): void {
    const broker = this.broker!;
    if (plan.kind === 'respond') return broker.responses.add(() => this.client.send(plan.parts));
    if (plan.kind !== 'serve') return this.endWith(plan.kind);
    if (!broker.needsLogin) return this.forward(plan);
    const kept = { ...plan, frame: Buffer.from(plan.frame) };
    this.wait(broker.logIn(), () => this.forward(kept));
  }

  private forward(plan: Serve): void {
    const { translator } = this.parts;
    const request = readRequestStart(plan.frame);
    const { api, apiKey, version, correlationId, isKnown } = request;
    if (apiKey === ApiVersions.key && !isKnown) {
      return this.carryOut({ kind: 'respond', parts: unsupportedApiVersions(correlationId) });
    }
    if (translator !== undefined && !(isKnown && translator.allows(api!, version))) {
      translator.onRejected(apiKey, version);
      return this.abort();
    }
    if (this.isUnsafe(request)) {
      throw new Error(`cannot rewrite ${api!.name} v${version}; the latest version is ${api!.request.versionMax}`);
    }
    if (translator === undefined) {
      this.expect(request, plan);
      relayFrame(this.broker!.connection, plan.frame);
    } else this.forwardTranslated(request, api!, plan, translator);
    if (plan.ending !== undefined) this.endWith(plan.ending);
  }

  private forwardTranslated(request: RequestStart, api: Api, plan: Serve, translator: Translator): void {
    const broker = this.broker!;
    const { reader, clientId } = readHeader(Buffer.from(plan.frame), api, request.version);
    const message: Message = api.request.read(reader, request.version);
    let awaited: AwaitedResponse | undefined;
    const follower = translator.follow?.(api, message);
    translator.onRequest(api, message, () => (awaited ??= broker.awaitResponse()).promise);
    const amend = (response: Message): Message => {
      follower?.(response);
      return plan.amend?.(response) ?? response;
    };
    this.expect(request, { ...plan, amend }, awaited);
    broker.connection.send(encodeRequest(api, request.version, request.correlationId, clientId, message));
  }

  /** Whether the response would carry addresses that the proxy cannot decode. ApiVersions hides such versions. */
  private isUnsafe({ api, version, isKnown }: RequestStart): boolean {
    return !isKnown && api !== undefined && (api.key === ApiVersions.key || carriesAddresses(api, version));
  }

  private expect(request: RequestStart, plan: Pick<Serve, 'amend' | 'ending'>, awaited?: AwaitedResponse): void {
    const { api, version, correlationId, isKnown, hasResponse } = request;
    if (!hasResponse) return;
    const { rewriter, translator } = this.parts;
    const { amend, ending } = plan;
    const isChanged = amend !== undefined || ending !== undefined || translator !== undefined;
    let rewrite: Expected['rewrite'];
    if (isKnown && (isChanged || rewriter.mustSee(api!, version))) {
      rewrite = (frame) => {
        awaited?.resolve(decodeResponse(api!, version, Buffer.from(frame)));
        const rewritten = rewriter.rewrite(api!, version, frame, amend);
        if (ending === undefined) return rewritten;
        return rewritten instanceof Promise ? rewritten.then(() => []) : [];
      };
    }
    const filter = api?.key === Fetch.key && rewrite !== undefined && !isChanged ? fetchFilter : undefined;
    this.broker!.responses.add({ correlationId, rewrite, filter });
  }

  /** The responses to earlier requests are still delivered. */
  private endWith(ending: Ending): void {
    this.state = 'ignoring';
    if (ending === 'close') this.broker!.responses.add(() => this.client.end());
  }

  private wait<T>(promise: Promise<T>, next: (value: T) => void): void {
    this.state = 'waiting';
    promise.then(
      (value) => {
        if (this.state !== 'waiting') return;
        this.state = 'reading';
        this.guarded(() => {
          next(value);
          // The assembler is still stopped, as it is in a full session.
          if (this.state === 'reading') this.state = 'full';
        });
        this.onProgress();
      },
      (error: unknown) => this.fail(error),
    );
  }

  private get isFull(): boolean {
    const { responses, connection, isClosed } = this.broker!;
    if (isClosed) return false;
    const queuedBytes = Math.max(connection.queuedBytes, this.client.queuedBytes);
    return responses.inFlight >= IN_FLIGHT_MAX || queuedBytes > QUEUED_BYTES_MAX;
  }

  private afterRequest(): AfterFrame {
    if (this.state === 'reading' && this.isFull) this.state = 'full';
    return this.state === 'reading' ? 'continue' : 'stop';
  }

  /** Continues reading if the session was full and no longer is. */
  private onProgress(): void {
    this.guarded(() => {
      if (this.state !== 'full' || this.isFull) return;
      this.state = 'reading';
      this.assembler.resume();
    });
  }

  private updateFlow(): void {
    const { state, broker } = this;
    if (state === 'aborted') return;
    // What the client sent before it closed is still forwarded, as a broker would still process it.
    if (this.isClientClosed && (state === 'reading' || state === 'ignoring')) {
      this.state = 'aborted';
      broker!.close('end');
      return this.parts.onClosed();
    }
    const readsAhead = this.onClientClosed !== null && this.assembler.heldBytes < QUEUED_BYTES_MAX;
    const isStopped = state === 'full' || (state === 'waiting' && !readsAhead);
    const mustPause = isStopped || (state === 'reading' && broker!.connection.queuedBytes > QUEUED_BYTES_MAX);
    if (mustPause === this.isPaused) return;
    this.isPaused = mustPause;
    if (mustPause) this.client.pause();
    else this.client.resume();
  }

  private guarded(work: () => void): void {
    try {
      work();
      this.updateFlow();
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): void {
    if (this.state !== 'aborted') this.parts.onError(error);
    this.abort();
  }
}
