/**
 * Samples the sockets of the service and of the `--capture` command for connections past the proxies.
 *
 * Invariants:
 * - mqlab never probes such an address.
 * - The first one that is off limits kills every process of the rig, before anything else runs.
 */
import { isLocalHost } from '../discovery/brokers/known.ts';
import { portOf, type Watched } from '../discovery/connections.ts';
import { CheckSetupError } from '../result.ts';
import { BYPASS_INTERVAL_MS, READ_INTERVAL_MS_MIN, STEP_MS } from '../timing.ts';
import type { Child, Processes } from './child.ts';
import type { Conversation } from './conversation.ts';
import type { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import { addressIn, isAccepted, mayBypass } from './off-limits.ts';
import type { OffLimits, Settings } from './setup.ts';

/** The pause after a look, as a multiple of the time that it took. */
const PAUSE_FACTOR = 3;
const BUSY_PAUSE_MS_MAX = 10;
/** After the baseline. A look reads the machine's whole table of sockets, which a backlog can make very long. */
const LATER_PAUSE_FACTOR = 100;
const CONTAINER = /\b(docker|podman|nerdctl)\b/;

export class OffLimitsError extends CheckSetupError {
  /** Set if the address is that of a dependency's own server. */
  readonly dependency: string | undefined;

  constructor(subject: string, address: string, { title, advice, dependency }: OffLimits) {
    const what =
      dependency === undefined ? `${address}, which is ${title}` : `${dependency} without its proxy, at ${address}`;
    super(`${subject} connected to ${what}. mqlab stopped it at once, but cannot tell what it did there.\n${advice}`);
    this.dependency = dependency;
  }
}

interface Parts {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly machine: Machine;
  readonly processes: Processes;
  readonly running: readonly Instance[];
}

export class DirectConnections {
  /** Why the check has stopped. */
  error: OffLimitsError | undefined;
  /** The system does not show the connections of the service. */
  isBlind = false;
  /** It denies a look at a process of the service, as after sudo or with file capabilities. */
  isHidden = false;
  /** The ports at which the user's commands reach mqlab. */
  readonly commandPorts = new Set<number>();
  readonly #parts: Parts;
  readonly #instances = new Map<Instance, Watched>();
  readonly #producers = new Map<Child, Watched>();
  readonly #paths = new Set<string>();
  /** The remote addresses that are not off limits. */
  readonly #examined = new Set<string>();
  /** Looks as often as it can while the service handles messages. */
  #isEager: boolean;
  #cancel: (() => void) | undefined;
  #lookedAtMs = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    // All jobs run the same program, and looking often is most of mqlab's own work before the faults.
    this.#isEager = (parts.settings.job ?? 1) === 1;
  }

  /** Each as `HOST:PORT`, or as the path of a database's Unix socket. */
  get addresses(): string[] {
    const { isolation } = this.#parts.machine;
    const detours = [...this.#instances.keys()].flatMap((each) => [...each.detours]);
    const remotes = isolation?.reached ?? this.#remotesOf([...this.#instances.values(), ...this.#producers.values()]);
    return [...new Set([...remotes, ...detours, ...this.#paths])];
  }

  /** Those of the `--capture` command. */
  get ofProducer(): string[] {
    return this.#remotesOf([...this.#producers.values()]);
  }

  /** False if the service may run outside the processes that mqlab starts, in a container or under a build daemon. */
  isVisible({ service }: Instance): boolean {
    const { settings, conversation, machine } = this.#parts;
    const remotesAreProxies = (): boolean[] =>
      [...this.#instances]
        .filter(([each]) => each.service === service)
        .flatMap(([{ ports }, { remotes }]) =>
          [...remotes].map(portOf).map((port) => ports.has(port) || port === settings.port),
        );
    if (machine.isolation !== undefined || remotesAreProxies().includes(true)) return true;
    this.#look(false);
    const remotes = remotesAreProxies();
    if (remotes.length > 0 || conversation.traits.apis.size > 0) return remotes.includes(true);
    return !settings.services.some(({ command }) => CONTAINER.test(String(command)));
  }

  start(): void {
    const { machine, conversation, running } = this.#parts;
    const { clock } = conversation;
    if (machine.connectionsOf === undefined || machine.isolation !== undefined) return;
    const [beganMs, realMs] = [clock.now(), clock.real()];
    const isBusy = this.#isEager && (beganMs - conversation.activeAtMs < STEP_MS || this.#producing.length > 0);
    const isDue = beganMs - this.#lookedAtMs >= BYPASS_INTERVAL_MS;
    if (isDue) this.#lookedAtMs = beganMs;
    this.#look(isDue && this.#isEager);
    const lookMs = clock.real() - realMs;
    if (!this.#isEager) this.#pause(Math.max(LATER_PAUSE_FACTOR * lookMs, BYPASS_INTERVAL_MS));
    else if (isBusy) this.#pause(Math.min(PAUSE_FACTOR * lookMs, BUSY_PAUSE_MS_MAX));
    else {
      // A start may run migrations.
      const isUp = running.length > 0 && running.every(({ isReady }) => isReady);
      this.#pause(isUp ? BYPASS_INTERVAL_MS : READ_INTERVAL_MS_MIN);
      conversation.onActive = () => this.#pause(0);
    }
  }

  addProducer(child: Child): void {
    const { machine } = this.#parts;
    const connections = machine.isolation === undefined ? machine.connectionsOf?.(child) : undefined;
    if (connections === undefined) return;
    this.#producers.set(child, connections);
    this.#pause(0);
  }

  /** Takes a complete look, and looks less often from now on. */
  endBaseline(): void {
    const { isolation } = this.#parts.machine;
    this.#isEager = false;
    this.#look(true);
    for (const instance of this.#parts.running) this.#catchUp(instance);
    this.isHidden ||= this.#parts.running.some((each) => this.#instances.get(each)?.isHidden?.());
    for (const each of this.#instances.values())
      for (const path of each.databaseSockets((words) => isolation?.enter(words) ?? words)) this.#paths.add(path);
  }

  /** Call it while the service still runs. */
  close(): void {
    if (this.#isEager) this.endBaseline();
    this.#stop();
  }

  get #producing(): [Child, Watched][] {
    return [...this.#producers].filter(([{ exitCode, signalCode }]) => exitCode === null && signalCode === null);
  }

  #pause(ms: number): void {
    this.#stop();
    this.#cancel = this.#parts.conversation.clock.after(ms, () => this.start());
  }

  #stop(): void {
    this.#cancel?.();
    this.#parts.conversation.onActive = undefined;
  }

  #look(findsChildren: boolean): void {
    const { machine, running, settings } = this.#parts;
    for (const instance of running) {
      const connections = this.#instances.get(instance) ?? machine.connectionsOf?.(instance.child);
      if (connections === undefined) continue;
      this.#instances.set(instance, connections);
      connections.look(findsChildren);
      if (machine.isolation === undefined) this.#examine(instance.service || settings.service, connections);
    }
    for (const [, connections] of this.#producing) {
      connections.look(true);
      this.#examine('The --capture command', connections);
    }
  }

  #catchUp(instance: Instance): void {
    const connections = this.#instances.get(instance);
    if (connections?.catchUp === undefined) return;
    this.isBlind = !connections.catchUp();
    this.#examine(instance.service || this.#parts.settings.service, connections);
  }

  #examine(subject: string, connections: Watched): void {
    const { settings, running, processes } = this.#parts;
    if ([...connections.remotes].every((each) => this.#examined.has(each))) return;
    for (const text of this.#remotesOf([connections])) {
      const limit = settings.offLimits?.(addressIn(text));
      if (limit === undefined || isAccepted(addressIn(text), settings)) continue;
      if (limit.dependency !== undefined && mayBypass(limit.dependency, settings)) continue;
      this.error ??= new OffLimitsError(subject, text, limit);
      for (const instance of running) instance.kill();
      for (const [child] of this.#producing) processes.kill(child);
      return;
    }
    for (const each of connections.remotes) this.#examined.add(each);
  }

  #remotesOf(watched: readonly Watched[]): string[] {
    const { settings, running } = this.#parts;
    const ofMqlab = new Set([
      ...[...this.#instances.keys(), ...running].flatMap(({ ports }) => [...ports]),
      ...this.commandPorts,
      settings.port,
    ]);
    const ofService = new Set([
      ...[...this.#instances.keys()].map(({ addresses }) => Number(addresses.port)),
      ...[...this.#instances.values(), ...this.#producers.values()].flatMap(({ listening }) => [...listening]),
    ]);
    return [...new Set(watched.flatMap(({ remotes }) => [...remotes]))].filter((text) => {
      const { host, port } = addressIn(text);
      return !ofService.has(port) && !(isLocalHost(host) && ofMqlab.has(port));
    });
  }
}
