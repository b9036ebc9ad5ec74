/**
 * What the service has said to the broker and to its dependencies, across all instances.
 *
 * The proxies report here. Each request that concerns a message of the current run becomes a `Call` with a fault
 * point, and the interceptors decide what happens to it.
 */

import { type BrokerName, type BrokerProtocol, IMPLIED_BROKER } from '../broker-terms.ts';
import { CLOCK, type Clock } from '../clock.ts';
import type { Event, EventData, FaultEvent } from '../judge/history.ts';
import type { BrokerCast } from '../phrases/parts.ts';
import { recordOf } from '../phrases/phrases.ts';
import type { Deed } from '../phrases/sentence.ts';
import type { ProtocolName, Response, Role, TransientError } from '../protocols/protocol.ts';
import { Masker, type Vocabulary } from '../secrets/masker.ts';
import { protocolNamed } from '../stores/list.ts';
import type { Probes } from '../stores/login.ts';
import { Wire } from '../stores/wire.ts';
import { errorShapeOf, isCrashLine, isErrorLine, shortLogLine, troubleIn } from '../text/log-line.ts';
import type { Action } from './action.ts';
import { Background } from './background.ts';
import type { Consumption } from './consumption.ts';
import { EarlyOutput } from './early-output.ts';
import { EarlyUpdates } from './early-updates.ts';
import { Excuses } from './excuses.ts';
import { FinishedSteps } from './finished-steps.ts';
import { Guards } from './guards.ts';
import { EVENTS_MAX, makeRoom } from './history-bound.ts';
import type { Instance } from './instance.ts';
import type { Message, Messages } from './messages.ts';
import { OffsetShift } from './offset-shift.ts';
import { Offsets } from './offsets.ts';
import { Overwrites } from './overwrites.ts';
import type { Publication } from './publication.ts';
import { Strays } from './strays.ts';
import { Transactions } from './transactions.ts';

const FAILURES_MAX = 5000;
const USUAL_CALLS_MAX = 1000;
const LOG_LINES_MAX = 300;
const LOG_CHARACTERS_MAX = 1000;

export interface Call {
  readonly instance: Instance;
  /** The name of a dependency, a Kafka API or an AMQP method. */
  readonly channel: string;
  /** The readable part of the request, if there is one. */
  readonly label: string;
  /** The fault point that this call is for each message. */
  readonly points: ReadonlyMap<Message, string>;
  /** `unknown` is a call that is not a request, such as a delivery. */
  readonly protocol: ProtocolName | BrokerProtocol | 'unknown';
  /** For a request to a dependency. */
  readonly role?: Role;
  /** Those of all its statements, if they differ. */
  readonly roles?: readonly Role[];
  readonly shape?: string;
  /** See `Request`. */
  readonly targets?: readonly string[];
  readonly bytes?: number;
  /** From 1, among the requests of its service to the dependency since the first delivery of the run. */
  readonly position?: number;
  /** It replaces whatever is at its URL or object key. */
  readonly isPut?: true;
  /** See `Request`. */
  readonly ownErrors?: readonly TransientError[];
  /** A store does not tell the client whether these writes fail. */
  readonly isUnacknowledged?: boolean;
  /** It takes effect only with a later COMMIT. */
  readonly isInTransaction?: boolean;
  /** For a Produce request. A `basic.publish` has 0 without confirms, and otherwise -1. */
  readonly acks?: number;
  readonly isMandatory?: boolean;
  /** The destinations that get a published message under the action `unroutable`. */
  readonly alternates?: readonly string[];
  /** The name of the error with which the broker responds to the action `error`. */
  readonly retriableError?: string;
  /** For a request to the broker that concerns no message: what each action responds with. The client raises it. */
  readonly errors?: { readonly error?: string; readonly denied?: string };
  /** Clients also make it by themselves at any time, such as a new connection or a Metadata request. */
  readonly isRoutine?: boolean;
  /** Makes a Produce request that is held fail when it is released, as that action would. */
  reject?(action: 'error' | 'denied'): void;
  /** Closes the connection of a held request to a dependency. The request never arrives. */
  abort?(): void;
}

export type Interceptor = (call: Call) => Action;

/** Makes every request on a channel fail, whether or not it concerns a message. */
export interface Outage {
  readonly channel: string;
  /** `down` closes connections. `unavailable` is HTTP 503, or for Kafka a coordinator that is not available. */
  mode: 'down' | 'unavailable';
  affects(instance: Instance): boolean;
  /** When each request or connection failed, and whose it was. For Kafka, only FindCoordinator requests. */
  readonly failures: { readonly instance: Instance; readonly atMs: number }[];
}

/** What the service revealed about itself. */
interface Traits {
  readonly clientNames: Set<string>;
  readonly groups: Set<string>;
  readonly requestedTopics: Set<string>;
  readonly fetchedTopics: Set<string>;
  readonly producedTopics: Set<string>;
  /** The number of partitions of each topic that it created, or that `topics` declares with a number. */
  readonly createdTopics: Map<string, number>;
  readonly apis: Set<string>;
  /** The services that have joined a group, and those that have fetched. */
  readonly members: Set<string>;
  readonly consumers: Set<string>;
  /** The services to which the broker has delivered anything, with or without an id. */
  readonly recipients: Set<string>;
  /** Of its last Produce request. */
  producer: { readonly acks: number; readonly isIdempotent: boolean; readonly isTransactional: boolean } | null;
  /** It asked for the end of the topic in order to start there. */
  startsAtEnd: boolean;
  startsAtBeginning: boolean;
  /** It fetches an input topic with `isolation.level=read_uncommitted`. */
  readsUncommitted: boolean;
  /** The time after which the group drops a member that is still at work on one poll. */
  pollIntervalMs: number;
  /** The longest one in its JoinGroup requests, or 0. */
  sessionMs: number;
  /** The shortest heartbeat timeout that a connection of its consumers has negotiated, or 0. */
  heartbeatMs: number;
  /** Its limits on a Fetch response, and on one partition in it. */
  readonly fetchBytes: Set<number>;
  /** The batches with the most messages that it has fetched and produced. */
  readonly largestBatch: Record<'fetched' | 'produced', { readonly records: number; readonly bytes: number }>;
  /** Its highest limit on unacknowledged deliveries. 0 is none. */
  prefetch: number;
  /** The dependencies whose requests or responses contain ids. */
  readonly readableDependencies: Set<string>;
  /** Those whose points are counted from the delivery, even if a request shows an id. */
  readonly positionalDependencies: Set<string>;
  /** The dependencies that it reads while it has no message, or from which it learns of messages. */
  readonly polledDependencies: Set<string>;
  /** The dependencies that must be allowed to negotiate TLS. */
  readonly encryptedDependencies: Set<string>;
  /** Each `SERVICE/DEPENDENCY` whose client has accepted the proxy's certificate. */
  readonly terminatedTls: Set<string>;
  /** The dependencies to which the service has spoken a broker's protocol. */
  readonly brokerDependencies: Map<string, BrokerName>;
  /** The services that have had several messages in one transaction of a dependency. */
  readonly batchingServices: Set<string>;
  readonly protocols: Map<string, ProtocolName>;
  /** It has written to a dependency after it sent a message on, or for no message. */
  tracksOutput: boolean;
}

export class Conversation {
  readonly messages: Messages;
  /** The consumption of a broker with partitions. It stays empty if the broker sets another. */
  readonly offsets: Offsets<Message>;
  consumption: Consumption;
  cast: BrokerCast = { broker: IMPLIED_BROKER };
  readonly clock: Clock;
  readonly wire: Wire;
  readonly finishedSteps = new FinishedSteps();
  readonly earlyOutput = new EarlyOutput();
  strays = new Strays();
  guards = new Guards();
  readonly probes: Probes = new Map();
  shift = new OffsetShift();
  readonly overwrites = new Overwrites();
  readonly transactions = new Transactions();
  readonly earlyUpdates = new EarlyUpdates();
  readonly background = new Background();
  readonly traits: Traits = {
    clientNames: new Set(),
    groups: new Set(),
    requestedTopics: new Set(),
    fetchedTopics: new Set(),
    producedTopics: new Set(),
    createdTopics: new Map(),
    apis: new Set(),
    members: new Set(),
    consumers: new Set(),
    recipients: new Set(),
    batchingServices: new Set(),
    readableDependencies: new Set(),
    positionalDependencies: new Set(),
    polledDependencies: new Set(),
    encryptedDependencies: new Set(),
    terminatedTls: new Set(),
    brokerDependencies: new Map(),
    protocols: new Map(),
    producer: null,
    tracksOutput: false,
    startsAtEnd: false,
    startsAtBeginning: false,
    readsUncommitted: false,
    pollIntervalMs: Number.POSITIVE_INFINITY,
    sessionMs: 0,
    heartbeatMs: 0,
    fetchBytes: new Set(),
    largestBatch: { fetched: { records: 0, bytes: 0 }, produced: { records: 0, bytes: 0 } },
    prefetch: 0,
  };
  /** By id, for requests that do not name their topics. */
  readonly topicNames = new Map<string, string>();
  /** The first failure applies. Without one, the call waits until every hold has ended. */
  readonly interceptors = new Set<Interceptor>();
  /** These come first, and also get the calls that concern no message. They cannot hold one, and end with the run. */
  readonly upkeep = new Set<Interceptor>();
  /** They see each event as it is recorded. */
  readonly observers = new Set<(event: Event) => void>();
  /** The calls that an interceptor keeps from their destination. */
  readonly held = new Set<Call>();
  /** The first of these delays the last step of a rebalance. */
  readonly rebalanceDelays = new Set<() => Promise<void>>();
  /** Publisher confirms reach the service only when this has resolved. */
  confirmDelay: Promise<void> | undefined;
  readonly outages = new Set<Outage>();
  /** Turns a record's key or value into text in which ids can be found. */
  decode: (bytes: Buffer) => string = String;
  /** Knows the secrets of the check. */
  masker = new Masker();
  /** Text from the service, a command or a server passes through here before it is cut, escaped or kept for display. */
  readonly mask = (text: string): string => this.masker.text(text, this.vocabulary);
  readonly vocabulary: Vocabulary = {
    idsIn: (text) => this.messages.find(text),
    names: () => {
      const { requestedTopics, producedTopics, groups, protocols } = this.traits;
      // A key can have any value in it.
      const tables = this.wire.targets.flatMap(({ dependency, name }) =>
        protocolNamed(protocols.get(dependency))?.hasKeys ? [] : name,
      );
      return [...requestedTopics, ...producedTopics, ...groups, ...tables];
    },
  };
  /** Called for each HTTP request that a dependency has accepted. */
  onHttpCall: (channel: string, shape: string, text: string, key?: string) => void = () => {};
  /** Called for each mail that a server has accepted. */
  onMail: (channel: string, heading: string, text: string) => void = () => {};
  onOverwrite: (url: string, replaced: readonly Message[]) => void = () => {};
  /** Called for each message in a Produce request that goes to the broker. */
  onProduce: (instance: Pick<Instance, 'name' | 'service' | 'isSignaled'>, topic: string, message: Message) => void =
    () => {};
  /** Gets every message that is published, whether or not it has an id. */
  onPublished: ((publication: Publication, isOfCommand?: boolean) => void) | undefined;
  /** Gets every response of a dependency. */
  onResponse: ((response: Response) => void) | undefined;
  history: Event[] = [];
  /** Of the current run. */
  eventsMax = EVENTS_MAX;
  /** What the current run had too much of, so that it cannot be judged. */
  overflow: string | null = null;
  /** In the current run, a Fetch response has one batch per partition, as it does if the batches are large. */
  hasShortFetches = false;
  /** In the current run, one batch fills a Fetch response. The other partitions come back empty, whatever they have. */
  hasFullFetches = false;
  /** The messages of the current run. */
  batch = new Set<Message>();
  /** In the current run, calls can fail without reaching a proxy. */
  hasHiddenFailures = false;
  /** The messages whose requests wait on a connection behind one that is held. */
  readonly blocked = new Set<Message>();
  /** The errors that the service has logged in the current run, between the first delivery and the first fault. */
  errorLines: string[] = [];
  /** By input topic: where a group without a committed offset starts in each partition, whatever it is configured to. */
  groupStart: ReadonlyMap<string, readonly number[]> | null = null;
  /** When a message of the current run was first delivered, or null. */
  firstDeliveryAtMs: number | null = null;
  deliveryAtMs = 0;
  /** When anything last concerned a message. */
  activeAtMs = 0;
  /** Called whenever that happens. */
  onActive: (() => void) | undefined;
  /** When a dependency last committed a write. */
  writeAtMs = 0;
  /** When a committed offset last advanced, or null. */
  commitAtMs: number | null = null;
  readonly #topic: string;
  readonly #counts = new Map<string, number>();
  readonly #excuses = new Map<string, Excuses>();
  /** The kinds of call between the first delivery and the first fault of the check. */
  readonly #usual = new Set<string>();
  readonly #errorShapes = new Set<string>();
  #hasHadFault = false;
  #logLines = 0;
  #hasFault = false;

  /** @param inputs The topics that mqlab writes to. With `--send` there is none. */
  constructor(messages: Messages, partitions: number, inputs: readonly string[] = [''], clock: Clock = CLOCK) {
    this.clock = clock;
    this.messages = messages;
    this.wire = new Wire(messages);
    this.offsets = new Offsets(inputs, partitions, clock);
    this.consumption = this.offsets;
    this.#topic = inputs[0] ?? '';
  }

  /** The first input topic: the message at each offset of each partition. */
  get log(): (Message | undefined)[][] {
    return this.offsets.partitionsOf(this.#topic);
  }

  /** The name of the broker. */
  get broker(): string {
    return this.cast.broker;
  }

  now(): number {
    return this.clock.now();
  }

  beginRun(): void {
    this.history = [];
    this.eventsMax = EVENTS_MAX;
    this.overflow = null;
    this.hasShortFetches = false;
    this.hasFullFetches = false;
    this.batch = new Set();
    this.firstDeliveryAtMs = null;
    this.hasHiddenFailures = false;
    this.blocked.clear();
    this.upkeep.clear();
    for (const excuses of this.#excuses.values()) excuses.beginRun();
    this.errorLines = [];
    this.#counts.clear();
    this.#errorShapes.clear();
    this.#logLines = 0;
    this.#hasFault = false;
  }

  note<T extends EventData>(process: string, data: T): T {
    const shift = 'lane' in data ? this.shift.of(data) : 0;
    const event = { ...data, ...(shift > 0 && { shift }), process, atMs: this.now() };
    if (this.overflow === null && makeRoom(this.history, this.eventsMax)) this.history.push(event);
    else this.overflow ??= `over ${this.eventsMax} requests and other events, and too few were repeats`;
    for (const observe of this.observers) observe(event);
    return event;
  }

  /** A position would not do, because a full history is thinned. */
  eventsSince(atMs: number): Event[] {
    return this.history.slice(this.history.findLastIndex((each) => each.atMs < atMs) + 1);
  }

  noteFault(process: string, label: string, what: Deed, about: Partial<FaultEvent> = {}): void {
    this.#hasFault = true;
    this.#hasHadFault ||= this.#usual.size > 0;
    this.note(process, { ...about, type: 'fault', label, ...recordOf(what, process, this.cast) });
  }

  /**
   * Keeps the first lines after a fault, and the errors before it. A new kind of error is recorded at any time.
   * @param line Its level is read before it is masked, because a mask can break its JSON.
   */
  noteLog(process: string, line: string, masked = this.mask(line)): void {
    this.earlyOutput.note(line, masked, this.now(), this.deliveryAtMs > 0);
    // A copy, because a slice would keep the whole chunk of output alive.
    const copy = (): string => Buffer.from(shortLogLine(masked, LOG_CHARACTERS_MAX)).toString();
    // Half of the lines are reserved for errors, which may follow any amount of other output.
    const hasRoom =
      this.#hasFault && (this.#logLines < LOG_LINES_MAX || (this.#logLines < 2 * LOG_LINES_MAX && isErrorLine(line)));
    if (hasRoom) this.#logLines++;
    if (hasRoom || ((troubleIn(line) || isCrashLine(line)) && this.#isNewError(process, copy())))
      this.note(process, { type: 'log', line: copy() });
    const isBeforeFault = !this.#hasFault && this.firstDeliveryAtMs !== null;
    if (isBeforeFault && this.errorLines.length < LOG_LINES_MAX && isErrorLine(line)) this.errorLines.push(copy());
  }

  #isNewError(process: string, line: string): boolean {
    const { size } = this.#errorShapes;
    return size < LOG_LINES_MAX && this.#errorShapes.add(`${process} ${errorShapeOf(line)}`).size > size;
  }

  /** From now on, a dead letter excuses these messages. A call that names none may be for any unfinished one. */
  noteFailedCall(messages: readonly Message[] = []): void {
    const owners = messages.length > 0 ? messages : [...this.batch];
    for (const message of owners) if (message.deadLetter === undefined) message.hasFailedCall = true;
  }

  excusesOf({ name, service }: Pick<Instance, 'name' | 'service'>): Excuses {
    if (!this.#excuses.has(name)) this.#excuses.set(name, new Excuses(this, service));
    return this.#excuses.get(name)!;
  }

  /** For the rest of the run, the call of any message may fail where mqlab cannot see it. */
  noteHiddenFailures(): void {
    this.hasHiddenFailures = true;
    this.noteFailedCall();
  }

  touch(messages: readonly Message[] = []): void {
    this.activeAtMs = this.now();
    this.onActive?.();
    for (const message of messages) message.seenAtMs = this.activeAtMs;
  }

  ready(instance: Instance): void {
    if (instance.readyAtMs !== null) return;
    this.touch();
    instance.readyAtMs = this.activeAtMs;
    this.offsets.onReady(instance);
  }

  /** Counts an event on a channel, and returns its point for each message of the current run. */
  pointsOf(channel: string, messages: readonly Message[], service = ''): Map<Message, string> {
    const current = messages.filter((message) => this.batch.has(message));
    const pointOf = ({ id }: Message): string => `${channel}#${this.count(`${service} ${channel} ${id}`)}`;
    return new Map(current.map((message) => [message, pointOf(message)]));
  }

  /** Returns how often `name` has been counted in this run. */
  count(name: string): number {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    return this.#counts.get(name)!;
  }

  isUsual(call: Call): boolean {
    return this.#usual.has(kindOf(call));
  }

  call(call: Call): Action {
    if (!this.#hasHadFault && this.firstDeliveryAtMs !== null && this.#usual.size < USUAL_CALLS_MAX)
      this.#usual.add(kindOf(call));
    for (const intercept of call.instance.isAlive ? this.upkeep : []) {
      const action = intercept(call);
      if (action !== 'pass') return action;
    }
    if (call.points.size === 0 || !call.instance.isAlive) return 'pass';
    const holds: Promise<void>[] = [];
    for (const intercept of [...this.interceptors]) {
      const action = call.instance.isAlive ? intercept(call) : 'pass';
      if (action instanceof Promise) holds.push(action);
      else if (action !== 'pass') return action;
    }
    if (holds.length === 0) return 'pass';
    this.held.add(call);
    return Promise.all(holds).then(() => void this.held.delete(call));
  }

  outageOf(channel: string, instance: Instance): Outage | undefined {
    return [...this.outages].find((each) => each.channel === channel && each.affects(instance));
  }

  noteFailure(channel: string, instance: Instance): void {
    const failures = this.outageOf(channel, instance)?.failures;
    if (failures !== undefined && failures.length < FAILURES_MAX) failures.push({ instance, atMs: this.now() });
  }

  /** Reports that messages reached an instance. */
  deliver(instance: Instance, messages: readonly Message[]): void {
    this.touch(messages);
    this.excusesOf(instance).onReceived(messages);
    this.deliveryAtMs = this.activeAtMs;
    const points = this.pointsOf('delivery', messages, instance.service);
    if (points.size > 0) this.firstDeliveryAtMs ??= this.activeAtMs;
    void this.call({ instance, channel: 'delivery', label: '', points, protocol: 'unknown' });
  }

  place(message: Message, partition: number, offset: number, topic = this.#topic): void {
    this.offsets.place(message, { topic, partition, offset });
  }

  /** Returns whether the group's offset has changed. */
  commit(group: string, partition: number, offset: number, topic = this.#topic): boolean {
    const previous = this.offsets.commit(group, { topic, partition, offset });
    if (offset > previous) this.commitAtMs = this.now();
    for (const message of this.offsets.logOf(topic, partition).slice(previous, offset)) {
      if (message !== undefined) message.declaredAtMs ??= this.commitAtMs;
    }
    return offset !== previous;
  }

  /** The lowest committed offset among the service's groups. */
  committed(partition: number): number {
    return this.offsets.committed(this.#topic, partition);
  }

  /** Whether no group will read the message again. */
  isCommitted(message: Message): boolean {
    const places = this.consumption.duePlaces(message);
    return places.length > 0 && places.every((place) => this.consumption.isPast(place));
  }

  get isAllCommitted(): boolean {
    return this.consumption.isAllCommitted;
  }
}

function kindOf({ instance, channel, shape }: Call): string {
  return `${instance.service} ${channel} ${shape}`;
}
