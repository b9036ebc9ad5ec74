/**
 * Runs the user's shell commands beside the service.
 *
 * | Command | Reaches the dependencies | Namespace |
 * |---|---|---|
 * | `--seed`, `--reset`, `--setup`, `--effects` | Directly | Outside, and the service's ports are published to it |
 * | `--send` | Without faults | Inside, because it may be the producer under test |
 * | `--capture` | Through the service's proxies, and so behind their guards | Inside |
 */
import { addressText } from '@mqlab/core/ports/address.ts';
import { portOf } from '../discovery/connections.ts';
import { type FilledCommand, fillCommand } from '../shell/fill-command.ts';
import { seriesOf } from '../shell/series.ts';
import { COMMAND_MS_MAX } from '../timing.ts';
import type { Child, CommandResult } from './child.ts';
import type { DirectConnections } from './direct-connections.ts';
import { type Addresses, addressesOf, environmentOf, placeholdersOf } from './environment.ts';
import type { Instance } from './instance.ts';
import { openCommandProxy, type Surroundings } from './launcher.ts';
import { openRelay } from './relay.ts';
import { outsideCommandsOf, type Service } from './setup.ts';

interface Parts extends Surroundings {
  readonly latest: Instance | undefined;
  readonly direct: DirectConnections;
}

interface Call {
  readonly addresses: Addresses;
  readonly timeoutMs: number;
  readonly id: string | undefined;
  /** Takes the place of the command. */
  readonly script?: FilledCommand;
  readonly isInside: boolean;
  readonly producer?: Service;
}

export class Commands {
  running = 0;
  /** Of the broker and the stubs. */
  addresses: Addresses = {};
  readonly #rig: Parts;
  readonly #dependencies: Addresses;
  /** The dependencies as an isolated `--send` reaches them. */
  readonly #relayed: Addresses = {};

  constructor(rig: Parts) {
    this.#rig = rig;
    this.#dependencies = Object.assign({}, ...rig.settings.dependencies.map((each) => addressesOf(each)));
  }

  async open(onClose: (close: () => unknown) => void): Promise<void> {
    const { settings, machine, mail, closedPort, registryUrl, direct } = this.#rig;
    const relayTo = async (address: string): Promise<number> => {
      const { port, close } = await openRelay(machine.network, () => address);
      onClose(close);
      return port;
    };
    for (const dependency of machine.isolation && settings.send !== undefined ? settings.dependencies : []) {
      const ports = await Promise.all(dependency.addresses.map((each) => relayTo(addressText(each))));
      Object.assign(this.#relayed, addressesOf(dependency, ports));
    }
    if (outsideCommandsOf(settings).length === 0 && settings.producer === undefined) return;
    const proxy = await openCommandProxy(this.#rig);
    onClose(() => proxy.close());
    const registry =
      registryUrl && machine.isolation ? `http://127.0.0.1:${await relayTo(new URL(registryUrl).host)}` : registryUrl;
    this.addresses = {
      ...proxy.addresses,
      ...mail?.addresses,
      ...placeholdersOf('closed', `127.0.0.1:${closedPort}`),
      ...(registry && placeholdersOf('registry', registry)),
    };
    for (const port of [...proxy.ports, ...Object.values(this.addresses).map(portOf)]) direct.commandPorts.add(port);
  }

  /** @param instance Set for `--send`, which uses that instance's proxy for the broker. */
  run(command: string, instance: Instance | undefined, timeoutMs: number, id?: string): Promise<CommandResult> {
    const addresses = instance
      ? this.#addressesAt(instance)
      : { ...this.#rig.latest?.addresses, ...this.addresses, ...this.#dependencies };
    return this.#run(command, { addresses, timeoutMs, id, isInside: instance !== undefined });
  }

  /** Runs `--send` for as many of the ids as one shell takes, in order and up to the first failure. */
  async runSeries(
    command: string,
    instance: Instance,
    timeoutMs: number,
    ids: readonly string[],
  ): Promise<CommandResult & { readonly succeeded: number }> {
    const addresses = this.#addressesAt(instance);
    const script = this.#rig.processes.hasShell ? seriesOf(command, addresses, ids) : undefined;
    const result = await this.#run(command, {
      addresses,
      timeoutMs,
      id: ids[0],
      isInside: true,
      ...(script && { script }),
    });
    return { ...result, succeeded: script ? result.stdout.length : Number(result.exitCode === 0) };
  }

  #addressesAt(instance: Instance): Addresses {
    return { ...instance.addresses, ...this.#dependencies, ...this.#relayed };
  }

  runProducer(id: string): Promise<CommandResult> {
    const producer = this.#rig.settings.producer!;
    const addresses = { ...this.#rig.latest!.addresses, ...this.addresses };
    return this.#run(producer.command as string, {
      addresses,
      timeoutMs: COMMAND_MS_MAX,
      id,
      isInside: true,
      producer,
    });
  }

  async #run(command: string, { addresses, timeoutMs, id, script, isInside, producer }: Call): Promise<CommandResult> {
    const { settings, machine, processes, direct } = this.#rig;
    const { isolation } = machine;
    const filled = script ?? fillCommand(command, addresses, id);
    const env = { ...environmentOf(settings, addresses, producer, machine.env), ...filled.env };
    const onStart = producer && ((child: Child): void => direct.addProducer(child));
    const line = isolation && isInside ? isolation.enter(filled.command, settings.cwd) : filled.command;
    if (isolation && !isInside) await isolation.publishPorts();
    const result = processes.run(line, env, timeoutMs, onStart);
    this.running++;
    return result.finally(() => this.running--);
  }
}
