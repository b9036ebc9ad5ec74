/** Says where an address in a project's network is reached from the host. */
import type { Address } from '@mqlab/core/ports/network.ts';
import { isLoopbackHost } from '../addresses.ts';
import type { Project } from './project.ts';
import { productIn, roleOf } from './roles.ts';
import type { ComposeService } from './service.ts';

const ENGINE_HOST = /^host\.(docker|containers)\.internal$/;

export class Network {
  readonly #project: Project;
  readonly #services = new Map<string, ComposeService>();
  /** The containers that the client can reach. */
  readonly #reachable: readonly ComposeService[];

  /** @param client Its `links` add names. If several containers have a name, one in its networks is preferred. */
  constructor(project: Project, client: ComposeService | undefined) {
    const { services, inactive } = project;
    this.#project = project;
    this.#reachable = services.filter((each) =>
      each.networks().some((name) => client?.networks().includes(name) ?? true),
    );
    for (const group of [inactive, services, this.#reachable]) {
      for (const each of group) for (const name of each.hostNames()) this.#services.set(name.toLowerCase(), each);
      for (const each of group) this.#services.set(each.name.toLowerCase(), each);
    }
    for (const link of client?.list('links') ?? []) {
      const [name = '', alias] = link.toLowerCase().split(':');
      if (alias !== undefined && this.#services.has(name)) this.#services.set(alias, this.#services.get(name)!);
    }
    this.#services.delete('localhost');
  }

  serviceAt(host: string): ComposeService | undefined {
    return this.#services.get(host.toLowerCase());
  }

  /** Also finds the service behind a published port of the engine's host or of loopback. */
  serviceBehind({ host, port }: Address): ComposeService | undefined {
    const publishes = (each: ComposeService): boolean =>
      each.ports().ports.some(({ published }) => published?.port === port);
    return ENGINE_HOST.test(host) || isLoopbackHost(host)
      ? this.#project.services.find(publishes)
      : this.serviceAt(host);
  }

  has(host: string): boolean {
    return ENGINE_HOST.test(host) || this.serviceAt(host) !== undefined;
  }

  /** The port that a client uses if it is given only the host. */
  defaultPort(host: string): number | undefined {
    const service = this.serviceAt(host);
    const ports = service?.ports().ports ?? [];
    return service && (productIn(service)?.port ?? (ports.length === 1 ? ports[0]!.target : undefined));
  }

  /** The address on the host, or a clause that says why there is none. */
  published({ host, port }: Address): Address | string {
    const service = this.serviceAt(host);
    if (service !== undefined && this.#project.inactive.includes(service))
      return `${service.name} is in an inactive profile. Add ${service.list('profiles')[0]} to COMPOSE_PROFILES`;
    const sharing = this.#reachable.filter((each) =>
      each.hostNames().some((name) => name.toLowerCase() === host.toLowerCase()),
    );
    if (sharing.length > 1)
      return `${sharing.map(({ name }) => name).join(' and ')} share that name. Leave only one in the active profiles`;
    if (service === undefined || service.text('network_mode') === 'host')
      return { host: this.has(host) ? '127.0.0.1' : host, port };
    const { ports, problem } = service.ports();
    const matching = ports.filter(({ target }) => target === port);
    const published = matching.findLast((each) => each.published)?.published;
    if (published !== undefined) return published;
    // With "${DB_PORT}:5432", the variable in .env already has the published port.
    const same = ports.find((each) => each.published?.port === port)?.published;
    if (same !== undefined && matching.length === 0 && roleOf(service) === 'database') return same;
    if (problem !== undefined) return `"ports" of ${service.name} ${problem}`;
    const how = matching.length > 0 ? `publishes ${port} on a random port` : `does not publish port ${port}`;
    return `${service.name} ${how}. Add "${port}:${port}" to its "ports"`;
  }
}
