/**
 * Everything around the service for the length of one check: the broker, the effects, and the instances.
 *
 *     instance ──▶ the broker's proxy ──▶ mqlab's broker or a test server
 *              └─▶ TCP proxy per dependency ──▶ database or downstream service
 *
 * Invariant: every wait goes through `tick`, which enforces the time limit and accounts for the time.
 */

import { type RegisteredCleanup, registerCleanup } from '@mqlab/bench/common/cleanup/cleanups.ts';
import { isQueued } from '../broker-terms.ts';
import type { Clock } from '../clock.ts';
import { dependencyProblem } from '../discovery/brokers/sentences.ts';
import { frameworkNamed, frameworkWith } from '../frameworks/list.ts';
import type { Routine } from '../judge/context.ts';
import { NO_ROUTINE } from '../judge/holding.ts';
import type { AcceptEntry } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { type Masks, masked } from '../secrets/data.ts';
import { maskerOf } from '../secrets/sources.ts';
import { COMMAND_MS_MAX, START_MS_MAX, TICK_MS } from '../timing.ts';
import { Accounts, type SetAside } from './accounts.ts';
import type { Broker, BrokerDefinition } from './broker.ts';
import { type Capability, castOf } from './broker-facts.ts';
import { type CommandResult, endingOf, lastOutputOf, type Processes } from './child.ts';
import { Commands } from './commands.ts';
import { Conversation } from './conversation.ts';
import { DeadLetters } from './dead-letters.ts';
import { DirectConnections } from './direct-connections.ts';
import { CollectedEffects, type EffectSource, nameOf } from './effect-source.ts';
import { type Encoding, openEncoding } from './encoding.ts';
import { type Addresses, uses } from './environment.ts';
import type { ExistingData } from './existing-data.ts';
import { Footprint } from './footprint.ts';
import { commandEffects, functionEffects } from './given-effects.ts';
import { HttpRoutes } from './http-routes.ts';
import { type HttpStub, httpEffects } from './http-stub.ts';
import type { Instance } from './instance.ts';
import { HTTP_CHANNEL, launch, type Surroundings } from './launcher.ts';
import type { Machine } from './machine.ts';
import { type MailStub, openMail } from './mail.ts';
import { Messages } from './messages.ts';
import { Outcomes } from './outcomes.ts';
import { REAL_MACHINE } from './real/machine.ts';
import { openRelay } from './relay.ts';
import { optionsIn, type Settings } from './setup.ts';
import type { Stores } from './stores.ts';
import { Strays } from './strays.ts';
import { fixedName } from './stub-names.ts';
import { rejectionIn } from './tasks.ts';
import { Totals } from './totals.ts';
import { noteUnseenWrites } from './unseen-writes.ts';
import { visitOf } from './visit.ts';

export class TimeLimitError extends Error {}

export class InterruptedError extends Error {
  override readonly message = 'The check was interrupted';
}

export class Rig implements Surroundings {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly machine: Machine;
  readonly processes: Processes;
  readonly commands: Commands;
  readonly direct: DirectConnections;
  readonly footprint: Footprint;
  readonly deadLetters: DeadLetters;
  /** The effects that contain ids, and those that do not. */
  readonly sources: EffectSource[] = [];
  readonly setAside: SetAside[] = [];
  readonly totals = new Totals(this.setAside);
  readonly outcomes = new Outcomes();
  readonly accounts: Accounts;
  readonly httpRoutes: HttpRoutes;
  readonly clock: Clock;
  /** In real time. */
  readonly startedAtMs: number;
  /** In the order in which they were started. An instance is removed when it has left its group. */
  readonly instances: Instance[] = [];
  readonly spentMs = { startup: 0, faults: 0 };
  /** They run during every wait, and end the search by throwing. */
  readonly guards = new Set<() => void>();
  broker!: Broker;
  encoding!: Encoding;
  existingData!: ExistingData;
  /** Set if mqlab finds the effects by itself. */
  stores: Stores | undefined;
  http: HttpStub | undefined;
  mail: MailStub | undefined;
  closedPort: number | undefined;
  hasTriedClosedPort = false;
  routine: Routine = NO_ROUTINE;
  /** The instance that was started last, even if it has ended. */
  latest: Instance | undefined;
  previous: Instance | undefined;
  starts = 0;
  exits = 0;
  /** The longest time that an instance took to become ready. */
  startMs = 0;
  /** The longest time for which an instance has been ready. */
  uptimeMs = 0;
  /** With `--send` and no `{port}`: how long the first instance took to accept a message. */
  blindStartMs = 0;
  isFaultActive = false;
  /** When the latest fault ended. */
  healedAtMs = 0;
  /** The id of the framework that the service's log shows. */
  #logged: string | undefined;
  /** Why its framework has no handler for mqlab's messages. */
  #unhandled: string | undefined;
  readonly #output = new CollectedEffects('--effects-stdout', 'stdout');
  readonly #topics = new Map<string, EffectSource>();
  /** Run in reverse order. */
  readonly #closers: (() => unknown)[] = [];
  #cleanup: RegisteredCleanup | undefined;
  #tickAtMs: number;
  #isInterrupted = false;

  private constructor(settings: Settings, messages: Messages, machine: Machine) {
    const clock = machine.startClock();
    this.#closers.push(clock.stop);
    this.machine = machine;
    this.clock = clock;
    this.#tickAtMs = clock.real();
    this.startedAtMs = this.#tickAtMs - (settings.elapsedMs ?? 0);
    const inputs = [...new Set([settings.topic, ...settings.steps.map(({ topic }) => topic)])];
    this.settings = settings;
    this.conversation = new Conversation(
      messages,
      settings.partitions,
      settings.send === undefined ? inputs.flatMap((each) => each || []) : [],
      clock,
    );
    this.conversation.cast = castOf(settings.brokerDefinition);
    if (settings.unseenEffect !== undefined) noteUnseenWrites(this, settings.unseenEffect);
    this.deadLetters = new DeadLetters(settings, this.conversation);
    this.conversation.onProduce = (instance, topic, message) => {
      this.conversation.background.withMessages.add(topic);
      this.deadLetters.onProduce(instance, topic, message);
    };
    this.accounts = new Accounts(settings.ignore, settings.taskState);
    this.httpRoutes = new HttpRoutes(messages, (route) => this.accounts.addSharedKey(route));
    this.processes = machine.openProcesses(settings.cwd);
    this.commands = new Commands(this);
    this.direct = new DirectConnections(this);
    if (this.processes.originOf)
      this.conversation.strays = new Strays({
        originOf: (socket) => this.processes.originOf!(socket, machine.isolation?.pid),
        isVisible: (instance) => this.direct.isVisible(instance),
        hasId: (text) => messages.in(text).length > 0,
      });
    this.footprint = settings.footprint ?? new Footprint();
    this.conversation.masker = maskerOf(optionsIn(settings), machine.env, settings.configured);
  }

  /** @throws CheckSetupError, also if a service could reach a real broker. */
  static async open(given: Settings, machine: Machine = REAL_MACHINE): Promise<Rig> {
    const settings = await machine.admit(given);
    const messages = await Messages.open(settings, machine.random);
    const rig = new Rig(settings, messages, (await machine.isolate?.(settings)) ?? machine);
    await rig.#open().catch(async (error: unknown) => {
      await rig.close();
      throw error;
    });
    return rig;
  }

  get running(): Instance[] {
    return this.instances.filter(({ isAlive }) => isAlive);
  }

  get commandsRunning(): number {
    return this.commands.running;
  }

  get commandAddresses(): Addresses {
    return this.commands.addresses;
  }

  get httpPort(): number | undefined {
    return this.http?.port;
  }

  get registryUrl(): string | undefined {
    return this.encoding.registryUrl;
  }

  /** The id of the framework that the service is built on. */
  get framework(): string | undefined {
    const { broker, traits } = this.conversation;
    const queues = [...traits.fetchedTopics].filter(isQueued);
    return (
      this.settings.framework ?? this.#logged ?? frameworkWith('wire', broker, ...traits.clientNames, ...queues)?.id
    );
  }

  /** Whether every service has an instance that can take messages. */
  get isUp(): boolean {
    return this.settings.services.every(({ name }) => this.runningOf(name).some(({ isReady }) => isReady));
  }

  /** The longest wait for a later instance, which a fault may delay. */
  get restartMsMax(): number {
    return Math.max(START_MS_MAX, this.settings.startTimeoutMs);
  }

  /** Whether every message has been fetched or committed. */
  get isCaughtUp(): boolean {
    return this.conversation.consumption.isCaughtUp(this.running);
  }

  supports(capability: Capability): boolean {
    return this.settings.brokerDefinition.capabilities.includes(capability);
  }

  now(): number {
    return this.clock.now();
  }

  runningOf(service: string): Instance[] {
    return this.running.filter((each) => each.service === service);
  }

  async startInstance(name = this.settings.services[0]!.name): Promise<Instance> {
    if (this.direct.error) throw this.direct.error;
    const service = this.settings.services.find((each) => each.name === name);
    const instance = await launch(`${name || 'Instance'} ${++this.starts}`, this, service);
    this.previous = this.latest;
    this.latest = instance;
    this.instances.push(instance);
    void instance.ended.then(() => this.instances.splice(this.instances.indexOf(instance), 1));
    return instance;
  }

  onExit(): void {
    this.exits++;
  }

  onOutput(text: string): void {
    if (this.starts <= this.settings.services.length)
      this.#logged ??= frameworkWith('log', this.conversation.broker, text)?.id;
    if (this.deadLetters.isBaseline)
      this.#unhandled ??= rejectionIn(text, frameworkNamed(this.framework), this.settings);
    if (this.settings.effectsStdout?.test(text)) this.#output.add({ text });
  }

  /** Starts an instance of each service that has none, as a process supervisor would. */
  async supervise(): Promise<void> {
    for (const { name } of this.settings.services) {
      if (!this.instances.some(({ service }) => service === name)) await this.startInstance(name);
    }
  }

  /** @throws TimeLimitError, or CheckSetupError if the service has done something that the broker's proxy refuses. */
  async tick(): Promise<void> {
    await (this.clock.nextBeat?.() ?? this.clock.sleep(TICK_MS));
    const now = this.clock.real();
    this.requireRunning();
    if (now - this.startedAtMs > this.settings.timeLimitMs) throw new TimeLimitError();
    for (const guard of this.guards) guard();
    const { latest } = this;
    const { rejection } = this.broker;
    if (rejection) throw new CheckSetupError(`${this.settings.service} ${rejection}.`);
    const { refusal } = this.conversation.guards;
    if (refusal) throw new CheckSetupError(refusal);
    if (this.#unhandled) throw new CheckSetupError(this.#unhandled);
    for (const [name, broker] of this.conversation.traits.brokerDependencies)
      throw new CheckSetupError(dependencyProblem(name, broker, this.conversation.broker));
    for (const { isAlive, readyAtMs } of this.instances)
      if (isAlive && readyAtMs !== null) this.uptimeMs = Math.max(this.uptimeMs, this.now() - readyAtMs);
    // An outage delays a start.
    if (latest?.readyAtMs && !latest.isDelayed)
      this.startMs = Math.max(this.startMs, latest.readyAtMs - latest.startedAtMs);
    if (latest?.readyAtMs === null && this.conversation.outages.size > 0) latest.isDelayed = true;
    if (latest?.isAlive && latest.readyAtMs === null && this.conversation.outages.size === 0)
      this.spentMs.startup += now - this.#tickAtMs;
    else if (this.isFaultActive) this.spentMs.faults += now - this.#tickAtMs;
    this.#tickAtMs = now;
  }

  /** Ends every wait. The instances run until `close`. */
  interrupt(): void {
    this.#isInterrupted = true;
  }

  /** @throws InterruptedError, or OffLimitsError */
  requireRunning(): void {
    if (this.#isInterrupted) throw new InterruptedError();
    if (this.direct.error) throw this.direct.error;
  }

  /** Returns whether the condition became true in time. */
  async until(condition: () => boolean, msMax: number): Promise<boolean> {
    const deadlineMs = this.now() + msMax;
    while (!condition()) {
      if (this.now() > deadlineMs) return false;
      await this.tick();
    }
    return true;
  }

  async wait(ms: number): Promise<void> {
    await this.until(() => false, ms);
  }

  /** Runs one of the user's shell commands. It reaches the dependencies directly, without faults. */
  runCommand(command: string, instance?: Instance, timeoutMs = COMMAND_MS_MAX, id?: string): Promise<CommandResult> {
    const leftMs = this.startedAtMs + this.settings.timeLimitMs - this.clock.real();
    return this.commands.run(command, instance, Math.max(1000, Math.min(timeoutMs, leftMs)), id);
  }

  /** @throws CheckSetupError if the command fails. */
  async prepare(flag: string, step: string | (() => unknown) | undefined, id?: string): Promise<void> {
    if (step === undefined) return;
    if (typeof step !== 'string') return void (await this.#callOutside(step));
    const result = await this.runCommand(step, undefined, COMMAND_MS_MAX, id);
    if (result.exitCode === 0) return;

    throw new CheckSetupError(
      `The ${flag} command ${endingOf(result)}.\n${lastOutputOf(result, this.conversation.mask)}`,
    );
  }

  reset(): Promise<void> {
    return this.prepare('--reset', this.settings.reset);
  }

  /** Sets some effects aside, and returns their names. */
  dropEffects(isDropped: (name: string) => boolean, judgedIf?: SetAside['judgedIf']): string[] {
    const drop = <T extends SetAside['effect']>(list: T[]): T[] =>
      list
        .splice(0, list.length, ...list.filter((each) => !isDropped(nameOf(each))))
        .filter((each) => isDropped(nameOf(each)));
    const dropped = [...drop(this.sources), ...drop(this.totals.effects)];
    this.setAside.push(...dropped.map((effect) => ({ effect, ...(judgedIf && { judgedIf }) })));
    return dropped.map(nameOf);
  }

  /** Hides passwords in text that is shown to people. */
  mask(text: string): string {
    return this.conversation.mask(text);
  }

  /** Hides the secrets in a result or a history, whose names and values stay unmasked until the verdict. */
  masked<T>(data: T): T {
    return masked(data, this.masks);
  }

  get masks(): Required<Masks> {
    const { masker, vocabulary } = this.conversation;
    return {
      text: (text) => masker.prose(text, vocabulary),
      wording: (text) => masker.wording(text, vocabulary),
      name: (name) => masker.name(name),
    };
  }

  /** The entries of `accept`. One may name an effect as the report shows it, with a secret masked. */
  get accept(): AcceptEntry[] {
    const names = [...this.sources, ...this.totals.effects].map(nameOf);
    const unmasked = (shown: string): string => {
      const [name, other] = names.filter((each) => each === shown || this.masks.name(each) === shown);
      return name === undefined || other !== undefined ? fixedName(shown, this.settings.stubNames) : name;
    };
    return (this.settings.accept ?? []).map((entry) => ({
      ...entry,
      ...(entry.effect !== undefined && { effect: unmasked(entry.effect) }),
      ...(entry.effects && { effects: entry.effects.map(unmasked) }),
    }));
  }

  /** What is in a destination. For a topic, its committed records. */
  topicSource(topic: string): EffectSource {
    if (!this.#topics.has(topic)) this.#topics.set(topic, this.broker.effectsOf(topic));
    return this.#topics.get(topic)!;
  }

  /** Marks the messages that are committed in a dead-letter topic. */
  readDeadLetters(): Promise<void> {
    return this.deadLetters.read((topic) => this.topicSource(topic));
  }

  close(): Promise<void> {
    return this.#cleanup?.run() ?? this.#close();
  }

  /** The user's function runs in this process, and may call the service's own port. */
  async #callOutside<T>(action: () => T): Promise<Awaited<T>> {
    await this.machine.isolation?.publishPorts();
    return await action();
  }

  async #open(): Promise<void> {
    const { settings, conversation, machine } = this;
    for (const { name, requiresTls } of settings.dependencies)
      if (requiresTls) conversation.traits.encryptedDependencies.add(name);
    await machine.serveFixedPorts(this, (close) => this.#closers.push(close));
    const closed = await openRelay(machine.network, () => void (this.hasTriedClosedPort = true));
    this.closedPort = closed.port;
    this.#closers.push(closed.close);
    this.mail = await openMail(this, (close) => this.#closers.push(close));
    this.encoding = await openEncoding(settings, conversation);
    this.#closers.push(() => this.encoding.close());
    this.broker = await (settings.brokerDefinition as BrokerDefinition).open(settings, conversation, machine.network);
    this.#closers.push(() => this.broker.close());
    // Registered after the cluster's resources, so the service stops before its topics are deleted.
    this.#cleanup = registerCleanup({ run: () => this.#close(), leftovers: () => null });
    this.#closers.push(() => Promise.all([...this.#topics.values()].map((source) => source.close?.())));
    await this.commands.open((close) => this.#closers.push(close));
    await this.#openEffects();
    await this.#openStores();
    if (!this.#isInterrupted) this.direct.start();
    this.#tickAtMs = this.clock.real();
  }

  async #openEffects(): Promise<void> {
    const { settings, conversation } = this;
    const { effects, effectsTopic, effectsHttp, stubs, services } = settings;
    if (typeof effects === 'function') this.sources.push(functionEffects(() => this.#callOutside(effects)));
    else if (effects !== undefined)
      this.sources.push(commandEffects(() => this.runCommand(effects), conversation.mask));
    if (effectsTopic !== undefined) this.sources.push(this.topicSource(effectsTopic));
    if (settings.effectsStdout !== undefined) this.sources.push(this.#output);
    if (effectsHttp || stubs !== undefined || services.some((service) => uses('http', service))) {
      this.http = await httpEffects(conversation.messages, {
        stubs,
        network: this.machine.network,
        clock: this.clock,
        decode: conversation.decode,
        isStray: (socket, bytes) => conversation.strays.isStray(socket, { channel: 'stub', bytes }),
        onCall: (route, text, key) => effectsHttp || this.httpRoutes.add(route, text, key),
        onKeyReused: (messages, { id: by }) =>
          conversation.note(HTTP_CHANNEL, { type: 'key-reused', ids: messages.map(({ id }) => id), by }),
      });
      this.#closers.push(() => this.http!.close!());
      if (effectsHttp) this.sources.push(this.http);
    }
    conversation.onHttpCall = (channel, shape, text, key) =>
      channel !== HTTP_CHANNEL && this.httpRoutes.add(`${channel} ${shape}`, text, key);
    conversation.onOverwrite = (url, replaced) => this.httpRoutes.overwrite(url, replaced);
  }

  async #openStores(): Promise<void> {
    const { settings, conversation, machine } = this;
    const { recognizeApis, Stores } = await import('./stores.ts');
    const { ExistingData } = await import('./existing-data.ts');
    if (settings.isAutomatic) {
      this.stores = await Stores.open(settings, conversation, machine);
      this.#closers.push(() => this.stores!.close());
    } else await recognizeApis(settings, conversation);
    this.existingData = new ExistingData(settings, conversation, machine, this.footprint.changesOf(settings));
    this.#closers.push(() => this.existingData.close());
    if (!settings.ownsStores) await this.existingData.open(this.stores?.state);
  }

  async #close(): Promise<void> {
    this.interrupt();
    this.direct.close();
    for (const instance of this.instances) instance.abandon();
    await this.processes.close();
    const blocked = await this.machine.isolation?.close();
    await Promise.all(this.instances.map(({ ended }) => ended));
    try {
      for (const close of this.#closers.splice(0).reverse()) await close();
    } finally {
      // Also without an instance, because `--reset` runs before the first.
      if (this.existingData !== undefined) this.footprint.add(visitOf(this, blocked), this.settings.job);
    }
  }
}
