/**
 * Turns the requests of one instance to one dependency into calls, and attributes them to messages.
 *
 * A request concerns the messages whose ids it contains. One without an id follows the last request or response with
 * ids: that of its connection inside a transaction, and otherwise that of the instance.
 */
import { createHash } from 'node:crypto';
import type { Write } from '../judge/context.ts';
import { hasOverlap } from '../judge/failed-calls.ts';
import type { RequestEvent } from '../judge/history.ts';
import { combined, type Request, type Response, type Role, WORK } from '../protocols/protocol.ts';
import type { Decoder } from '../stores/detect.ts';
import type { Action } from './action.ts';
import type { Call, Conversation } from './conversation.ts';
import type { Excuses } from './excuses.ts';
import { effectTextOf } from './http-effect.ts';
import type { Instance } from './instance.ts';
import type { Message } from './messages.ts';
import { putUrlIn } from './overwrites.ts';
import type { Place } from './place.ts';
import { requestLabel } from './request-label.ts';
import type { Step } from './transactions.ts';

const LABEL_CHARACTERS_MAX = 160;
/** A ping or a goodbye in a protocol that has no decoder. */
const EMPTY_PACKET_BYTES = 5;
/** A request without an id that comes this long after any message is a poll. */
const IDLE_MS = 400;
/** Migrations and caches run until shortly after an instance is ready. */
const WARM_UP_MS = 1000;
const WRITES_MAX = 50;
const UNCOMMITTED_MAX = 20_000;
const PENDING_MAX = 50_000;
const BOUNDARIES: readonly Role[] = ['begin', 'commit', 'rollback'];

export interface Channel {
  readonly name: string;
  readonly instance: Instance;
  readonly conversation: Conversation;
}

/** The last request or response with ids, and the number of requests since. */
interface Anchor {
  readonly points: ReadonlyMap<Message, string>;
  readonly connection: Pick<Decoder, 'inTransaction'>;
  following: number;
}

/** Shared by the connections of one instance to one dependency. */
export interface LastAnchor {
  anchor?: Anchor;
  /** The messages that a poll has returned. */
  polled?: WeakSet<Message>;
}

export class DependencyCalls {
  /** The messages of the last request. */
  requested: readonly Message[] = [];
  readonly #channel: Channel;
  readonly #decoder: Decoder;
  readonly #shared: LastAnchor;
  readonly #sent = new WeakMap<
    Request,
    { readonly event?: RequestEvent; readonly atMs: number; readonly messages: readonly Message[] }
  >();
  /** The requests whose responses the service does not have. */
  readonly #pending = new Set<Request>();
  #own: Anchor | undefined;
  /** The last request that began or ended a transaction. */
  #boundary: Request | undefined;
  /** It has learned of messages from a response. */
  #isPoller = false;
  /** The writes of the open transaction. */
  #uncommitted: { readonly messages: readonly Message[]; readonly request: Request }[] = [];
  /** All of its statements, if they are SQL. */
  #steps: Step[] = [];

  constructor(channel: Channel, decoder: Decoder, shared: LastAnchor) {
    this.#channel = channel;
    this.#decoder = decoder;
    this.#shared = shared;
  }

  get #isOpaque(): boolean {
    return this.#decoder.protocol === 'tcp' || this.#decoder.protocol === 'tls';
  }

  /** A client can send a statement before its BEGIN has a response, in the same TCP segment or in the next one. */
  get #inTransaction(): boolean {
    return this.#decoder.inTransaction || (this.#boundary?.role === 'begin' && this.#pending.has(this.#boundary));
  }

  get #excuses(): Excuses {
    return this.#channel.conversation.excusesOf(this.#channel.instance);
  }

  /** Reports requests that arrived together, and returns what happens to them. */
  onRequests(all: readonly Request[], abort: () => void): Action {
    const { name, instance, conversation } = this.#channel;
    const { protocol } = this.#decoder;
    const inTransaction = this.#inTransaction;
    const requests = all.filter(({ role }) => role !== 'session');
    const text = all.map((request) => request.text).join(this.#isOpaque ? '' : '\n');
    this.requested = conversation.messages.in(text);
    const bytes = requests.reduce((sum, each) => sum + each.bytes.length, 0);
    if (this.requested.length === 0 && (requests.length === 0 || (this.#isOpaque && bytes <= EMPTY_PACKET_BYTES))) {
      return 'pass';
    }
    conversation.traits.protocols.set(name, protocol);
    for (const each of all)
      if (this.#isOpaque || !each.expectsResponse) conversation.wire.note(name, this.#decoder, each);
    for (const each of requests) conversation.wire.noteCaveats(name, each);
    const roles = combined(all);
    const { role } = roles;
    const isLabeled =
      this.#isOpaque && (this.requested.length > 0 || conversation.traits.readableDependencies.has(name));
    const joined = isLabeled
      ? requestLabel(text, conversation.mask)
      : requests.flatMap(({ label }) => label || []).join('; ');
    const label = joined.length > LABEL_CHARACTERS_MAX ? `${joined.slice(0, LABEL_CHARACTERS_MAX - 1)}…` : joined;
    const isFollowing = this.requested.length === 0;
    const isBackground = isFollowing && requests.every((each) => conversation.background.isDetached(name, each));
    const points = isBackground ? new Map<Message, string>() : this.#pointsOf(role);
    const messages = isFollowing ? [...points.keys()] : this.requested;
    const ids = messages.filter((each) => conversation.batch.has(each)).map(({ id }) => id);
    const repeats = this.#repeatsIn(all);
    // The handler's first request need not contain the id.
    const isShown =
      ids.length + repeats.length > 0 || (label !== '' && conversation.firstDeliveryAtMs !== null && role !== 'begin');
    const key = requests[0]?.idempotencyKey;
    const data: RequestEvent = {
      type: 'request',
      to: name,
      label,
      ids,
      ...(isFollowing && { isFollowing }),
      ...(key !== undefined && { idempotencyKey: conversation.mask(key).slice(0, LABEL_CHARACTERS_MAX) }),
      ...(repeats.length > 0 && { repeats }),
    };
    const event = isShown && !isBackground ? conversation.note(instance.name, data) : undefined;
    for (const request of all) this.#sent.set(request, { ...(event && { event }), messages, atMs: conversation.now() });
    for (const request of all)
      if (request.expectsResponse && this.#pending.size < PENDING_MAX) this.#pending.add(request);
    const isInTransaction =
      role !== 'commit' &&
      all.some((each) =>
        each.transactionId === undefined ? inTransaction || each.role === 'begin' : each.transactionId !== null,
      );
    this.#excuses.onCall(this.requested, isInTransaction ? this.#transactionOf(all[0]!) : undefined);
    this.#boundary = all.findLast((each) => BOUNDARIES.includes(each.role)) ?? this.#boundary;
    // Whether a BEGIN arrives together with its statement is a matter of timing.
    const shape = requests.flatMap((each) => (each.role === 'begin' && role !== 'begin' ? [] : each.shape)).join('; ');
    const action = conversation.call({
      instance,
      channel: name,
      label,
      ...(isBackground ? { points } : this.#placeOf(points, role)),
      bytes,
      protocol,
      ...roles,
      shape,
      targets: requests.flatMap(({ targets }) => targets),
      isInTransaction,
      ...(requests.length === 1 && requests[0]!.ownErrors && { ownErrors: requests[0]!.ownErrors }),
      ...(requests.some((each) => each.location ?? (!each.accesses && putUrlIn(each.shape))) && { isPut: true }),
      ...(requests.length > 0 && requests.every((each) => each.unacknowledged) && { isUnacknowledged: true }),
      abort,
    });
    this.#noteUnnoticed(requests, action);
    return action;
  }

  /** Records the unacknowledged writes that a fault keeps from the server, while the client takes them for done. */
  #noteUnnoticed(requests: readonly Request[], action: Action): void {
    const isSilent = typeof action === 'object' && 'isSilent' in action;
    const isDisturbed = action !== 'pass' && action !== 'drop-response';
    for (const request of requests) {
      const { unacknowledged, expectsResponse } = request;
      const event = this.#sent.get(request)?.event;
      if (event && unacknowledged && (expectsResponse ? isSilent : isDisturbed)) event.unacknowledged = unacknowledged;
    }
  }

  /** @param toClient Undefined if the service does not get the bytes. */
  onResponseBytes(chunk: Buffer, toClient?: (bytes: Buffer) => void): void {
    for (const response of this.#decoder.fromServer(chunk, toClient)) {
      if (toClient !== undefined) this.#onDelivered(response);
      this.#channel.conversation.onResponse?.(response);
      this.#onResponse(response);
      if (response.endsTransaction) this.#onTransactionEnd(response);
    }
  }

  onServerClose(isDelivered: boolean): void {
    for (const response of this.#decoder.end()) {
      if (isDelivered) this.#onDelivered(response);
      this.#onResponse(response);
    }
  }

  /** The proxy has responded to an HTTP request, whatever the server has said. */
  onGatewayError(request: Request, status: number): void {
    const event = this.#sent.get(request)?.event;
    if (!this.#pending.delete(request) || event === undefined) return;
    Object.assign(event, { outcome: String(status), isError: true, respondedAtMs: this.#channel.conversation.now() });
  }

  onClientClose(): void {
    for (const request of this.#pending) {
      const event = this.#sent.get(request)?.event;
      if (event !== undefined) event.closedAtMs ??= this.#channel.conversation.clock.now();
    }
    this.#pending.clear();
    this.#excuses.onTransactionEnd(this);
  }

  /** Excuses the messages whose work fails with these requests. */
  onFailure(requests: readonly Request[]): void {
    const { name, conversation } = this.#channel;
    const excuses = this.#excuses;
    // The ids that a request shows may be only some of those that it has.
    if (conversation.traits.positionalDependencies.has(name)) excuses.onFailure([]);
    const owners = requests.map((each) => [
      ...conversation.messages.in(each.text),
      ...excuses.membersOf(this.#transactionOf(each)),
    ]);
    excuses.onFailure([...new Set(owners.flat())]);
    // On a shared connection, a request without an id may be another caller's.
    const hasUnowned = requests.some(({ role }, at) => WORK.includes(role) && owners[at]!.length === 0);
    if (hasUnowned && !this.#decoder.servesOneCaller && hasOverlap(conversation.history, name)) excuses.onFailure([]);
  }

  /** The connection is about to close, which fails its pending requests and the `queued` ones. */
  onBreak(queued: readonly Request[]): void {
    this.onFailure([...this.#pending, ...queued]);
    if (!this.#decoder.servesOneCaller) this.#excuses.onUnreachable(this.#channel.name);
  }

  #stepOf({ shape }: Request): string {
    return `${this.#channel.instance.service} ${this.#channel.name} ${shape}`;
  }

  #repeatsIn(requests: readonly Request[]): string[] {
    const { finishedSteps, consumption, offsets } = this.#channel.conversation;
    const isFinished = (place: Place): boolean => consumption.isPast(place) || offsets.finished(place) > place.offset;
    const steps = requests.map((each) => this.#stepOf(each));
    return this.requested
      .filter((message) => steps.some((step) => finishedSteps.has(message, step)))
      .filter(
        (message) => consumption.duePlaces(message).length > 0 && consumption.duePlaces(message).every(isFinished),
      )
      .map(({ id }) => id);
  }

  #transactionOf({ transactionId }: Request): unknown {
    return transactionId ?? this;
  }

  #onDelivered({ request, isError, endsTransaction }: Response): void {
    const { name, instance, conversation } = this.#channel;
    this.#pending.delete(request);
    if (endsTransaction) this.#excuses.onTransactionEnd(this.#transactionOf(request));
    // With autocommit off, only the response shows that a statement has begun a transaction.
    else if (endsTransaction === false || (this.#decoder.inTransaction && this.#decoder.servesOneCaller))
      this.#excuses.onCall(conversation.messages.in(request.text), this);
    if (!isError && request.role !== 'session' && conversation.outageOf(name, instance) === undefined)
      this.#excuses.onSuccess(name);
  }

  #onTransactionEnd({ request, isError, outcome }: Response): void {
    const isAborted = isError || request.role === 'rollback' || outcome.startsWith('ROLLBACK');
    for (const each of this.#uncommitted.splice(0)) if (!isAborted) this.#applied(each.messages, each.request);
    const steps = this.#steps.splice(0);
    const { conversation, instance } = this.#channel;
    if (isAborted || steps.every((each) => each.request.role === 'read')) return;
    const named = steps.flatMap(({ hasIds, messages }) => (hasIds ? messages : []));
    const isOver =
      named.length > 0 ? named.every((each) => conversation.isCommitted(each)) : conversation.isAllCommitted;
    conversation.earlyUpdates.onCommit(steps, conversation.now());
    conversation.transactions.onCommit(
      steps,
      !instance.isReady || conversation.deliveryAtMs === 0 || isOver,
      conversation.now(),
    );
  }

  #onResponse(response: Response): void {
    const { request, text, outcome, isError } = response;
    const { name, conversation } = this.#channel;
    const { event, messages = [], atMs: sentAtMs = conversation.now() } = this.#sent.get(request) ?? {};
    if (event !== undefined && !event.isError)
      Object.assign(event, { outcome, isError, respondedAtMs: conversation.now() });
    // The response says that it has succeeded, but nothing was written.
    if (request.unacknowledged && event?.unacknowledged) return;
    const found = this.#onText(text, messages);
    if (!isError && request.role !== 'session' && request.role !== 'begin')
      conversation.finishedSteps.add(messages, this.#stepOf(request));
    conversation.wire.noteResponse(name, this.#decoder, response);
    if (this.#decoder.servesOneCaller && request.role !== 'session' && this.#steps.length < 2 * UNCOMMITTED_MAX) {
      const named = conversation.messages.in(request.text);
      this.#steps.push({
        request,
        outcome,
        isError,
        messages: named.length > 0 ? named : messages,
        hasIds: named.length > 0,
        sentAtMs,
      });
    }
    if (isError || ['session', 'begin', 'read', 'rollback'].includes(request.role)) return;
    if (request.mail !== undefined) {
      for (const message of messages) message.outputAtMs = conversation.now();
      return conversation.onMail(name, request.mail, effectTextOf(request, conversation.messages));
    }
    if (this.#decoder.protocol.startsWith('http') && request.accesses === undefined) {
      const effect = effectTextOf(request, conversation.messages);
      // HTTP defines PUT and DELETE as idempotent.
      const isIdempotent = /^(PUT|DELETE) /.test(request.shape) && conversation.messages.in(effect).length > 0;
      const key =
        request.idempotencyKey ?? (isIdempotent ? createHash('sha1').update(effect).digest('base64') : undefined);
      if (/^[123]/.test(outcome)) conversation.onHttpCall(name, request.shape, effect, key);
      for (const message of messages) message.outputAtMs = conversation.now();
      return this.#onPut(
        request,
        outcome.startsWith('2') ? putUrlIn(effect) : undefined,
        conversation.messages.in(effect),
      );
    }
    // Such as a part of an upload, which nothing can read yet.
    if (this.#decoder.protocol === 'http' && request.accesses?.length === 0) return;
    this.#onPut(request, request.location, messages);
    if (request.role === 'commit' && request.targets.length === 0) return;
    if (conversation.deliveryAtMs > 0) conversation.background.onWrite(request, conversation.now());
    if (this.#uncommitted.length < UNCOMMITTED_MAX)
      this.#uncommitted.push({ messages: [...messages, ...found], request });
    else if (messages.length + found.length > 0)
      conversation.overflow ??= `over ${UNCOMMITTED_MAX} writes in one transaction of ${name}`;
  }

  #onPut(request: Request, location: string | undefined, messages: readonly Message[]): void {
    if (location === undefined) return;
    const { name, conversation } = this.#channel;
    const replaced = conversation.overwrites.put(`${name} ${request.shape}`, location, messages);
    if (replaced.length === 0) return;
    conversation.onOverwrite(location, replaced);
    const event = this.#sent.get(request)?.event;
    if (event !== undefined) event.overwrites = replaced.map(({ id }) => id);
  }

  /** A poller learns its messages from a response. Returns those. */
  #onText(text: string, requested: readonly Message[]): Message[] {
    const { name, conversation } = this.#channel;
    const found = conversation.messages.in(text);
    if (found.every((message) => requested.includes(message)) && this.requested.length > 0) return [];
    if (found.length === 0) return [];
    conversation.traits.polledDependencies.add(name);
    conversation.background.hasPolls = true;
    this.#isPoller = true;
    this.#excuses.onReceived(found);
    this.#shared.polled ??= new WeakSet();
    const { polled } = this.#shared;
    const { activeAtMs } = conversation;
    this.#anchorAt(found);
    // A reconciliation job reads the same rows forever. If that were work, the service would never be done.
    if (this.requested.length === 0 && found.every((each) => polled.has(each))) conversation.activeAtMs = activeAtMs;
    for (const message of found) polled.add(message);
    return found;
  }

  #applied(messages: readonly Message[], request: Request): void {
    const { shape, targets, role, isLease } = request;
    const { name: channel, instance, conversation } = this.#channel;
    conversation.writeAtMs = conversation.now();
    conversation.traits.tracksOutput ||=
      messages.length === 0 ? instance.isReady : messages.some(({ outputAtMs }) => outputAtMs !== null);
    const atMs = conversation.writeAtMs;
    const write: Write = { channel, shape, targets, isDelete: role === 'delete', atMs, ...(isLease && { isLease }) };
    for (const { writes } of new Set(messages)) if (writes.push(write) > WRITES_MAX) writes.splice(1, 1);
    if (request.accesses?.some(({ increments }) => increments?.length))
      for (const each of conversation.messages.in(request.text)) conversation.finishedSteps.onWrite(each, request);
    else if (messages.some(({ onStored }) => onStored))
      for (const each of conversation.messages.in(request.text)) each.onStored?.(write);
  }

  /** A request is named by its position if the ids of its dependency are unreliable, or if it may be a write without any. */
  #placeOf(byId: ReadonlyMap<Message, string>, role: Role): Pick<Call, 'points' | 'position'> {
    const { name, instance, conversation } = this.#channel;
    const { readableDependencies, positionalDependencies } = conversation.traits;
    if (conversation.firstDeliveryAtMs === null) return { points: byId };
    const position = conversation.count(`${instance.service} ${name}`);
    const isUnowned = byId.size + this.requested.length === 0 && ['write', 'delete', 'unknown'].includes(role);
    if (readableDependencies.has(name) && !positionalDependencies.has(name) && !isUnowned)
      return { points: byId, position };
    return { points: new Map([...conversation.batch].map((message) => [message, `${name}#0+${position}`])), position };
  }

  #pointsOf(role: Role): ReadonlyMap<Message, string> {
    const { name, instance, conversation } = this.#channel;
    if (this.requested.length > 0) return this.#anchorAt(this.requested);
    const now = conversation.now();
    const isIdle = now - conversation.activeAtMs > IDLE_MS && now - (instance.readyAtMs ?? now) > WARM_UP_MS;
    // A heartbeat over HTTP is no poll. A poll that is a POST shows itself when its response has an id.
    const mayPoll = this.#decoder.protocol.startsWith('http') ? role === 'read' : role !== 'commit';
    if (isIdle && !this.#isOpaque && mayPoll) {
      conversation.traits.polledDependencies.add(name);
      conversation.background.hasPolls ||= role !== 'write' && role !== 'begin';
    }
    // A relay works beside the handler, so its requests must not shift the points of the handler's transaction.
    const isBeside = this.#isPoller && this.#shared.anchor?.connection.inTransaction === true;
    const isOwn = isBeside || this.#isOpaque || (this.#own !== undefined && this.#decoder.inTransaction);
    const anchor = isOwn ? this.#own : this.#shared.anchor;
    if (anchor === undefined) return new Map();
    const following = ++anchor.following;
    const current = [...anchor.points].filter(([message]) => conversation.batch.has(message));
    return new Map(current.map(([message, point]) => [message, `${point}+${following}`]));
  }

  #anchorAt(messages: readonly Message[]): ReadonlyMap<Message, string> {
    const { name, instance, conversation } = this.#channel;
    conversation.traits.readableDependencies.add(name);
    conversation.touch(messages);
    this.#own = {
      points: conversation.pointsOf(name, messages, instance.service),
      connection: this.#decoder,
      following: 0,
    };
    this.#shared.anchor = this.#own;
    return this.#own.points;
  }
}
