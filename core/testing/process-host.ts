/** Supervises broker processes for the control API, and holds the fault engine that they share. */
import { Admin } from '../client/admin/admin.ts';
import { hasCredentials } from '../client/client-security.ts';
import {
  ADMIN_SETTINGS,
  type BrokerAction,
  type BrokerStatus,
  ControlError,
  type FaultHost,
} from '../faults/control/fault-host.ts';
import { FaultEngine } from '../faults/fault-engine.ts';
import { realPorts } from '../ports/real/ports.ts';
import { TestProcess, type TestProcessOptions } from './test-process.ts';

export class ProcessHost implements FaultHost {
  readonly engine: FaultEngine;
  /** Further settings of the admin client, such as those for TLS and SASL. */
  clientSettings: Readonly<Record<string, string>> = {};
  readonly #processes = new Map<number, TestProcess>();

  /** @param logSize How many requests to keep. With 0, brokers report only the requests that match a rule. */
  constructor(logSize = 0) {
    this.engine = new FaultEngine(realPorts().clock, { logSize });
    // When a rule has finished firing, the brokers can stop decoding requests for it.
    this.engine.onInterest(() => void this.sync());
  }

  get hasCredentials(): boolean {
    return hasCredentials(this.clientSettings);
  }

  /** Adds a node without starting it. */
  add(options: TestProcessOptions): TestProcess {
    const process = new TestProcess(options, this.engine);
    this.#processes.set(options.id, process);
    return process;
  }

  async brokers(): Promise<BrokerStatus[]> {
    const all = [...this.#processes];
    return all.map(([id, { address, state, pid, isIsolated, cutPorts }]) => ({
      id,
      address,
      state,
      pid: pid ?? null,
      isolated: isIsolated,
      cutFrom: all.filter(([, other]) => other.ports.some((port) => cutPorts.includes(port))).map(([other]) => other),
    }));
  }

  async act(id: number, action: BrokerAction): Promise<void> {
    const process = this.#processes.get(id)!;
    switch (action) {
      case 'kill':
        return process.kill();
      case 'power-off':
        return process.powerOff();
      case 'shutdown':
        return void (await process.stop());
      case 'restart':
        await process.stop();
        return process.start();
      case 'start':
        return process.start();
      case 'isolate':
        return process.order({ task: 'cut', ports: 'all' });
      default:
        return process.order({ task: action });
    }
  }

  async cut(a: number, b: number): Promise<void> {
    const [one, other] = [this.#processes.get(a)!, this.#processes.get(b)!];
    for (const each of [one, other]) each.checkRunning();
    await Promise.all([one.order({ task: 'cut', ports: other.ports }), other.order({ task: 'cut', ports: one.ports })]);
  }

  heal(): Promise<void> {
    return this.#tellAll((process) => process.order({ task: 'heal' }));
  }

  async revive(): Promise<void> {
    await this.#tellAll((process) => process.order({ task: 'resume' }));
    // Start them together, because none becomes ready without a majority of the controllers.
    await Promise.all([...this.#processes.values()].map((process) => process.start()));
  }

  sync(): Promise<void> {
    return this.#tellAll((process) => process.order({ task: 'interest', interest: this.engine.interest }));
  }

  admin(): Admin {
    const reachable = [...this.#processes.values()].filter(
      ({ state, isIsolated, isBroker }) => isBroker && state === 'running' && !isIsolated,
    );
    if (reachable.length === 0) throw new ControlError(409, 'No broker is reachable; start, resume or heal one first');
    const servers = reachable.map(({ address }) => address).join(',');
    return new Admin(realPorts(), { ...this.clientSettings, ...ADMIN_SETTINGS, 'bootstrap.servers': servers });
  }

  /** A command fails only if its process has exited, and then it is no longer needed. */
  async #tellAll(tell: (process: TestProcess) => Promise<void>): Promise<void> {
    await Promise.allSettled([...this.#processes.values()].filter(({ isRunning }) => isRunning).map(tell));
  }
}
