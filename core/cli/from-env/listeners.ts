/**
 * The listeners of a container, and their counterparts on this machine.
 *
 * A container's host names resolve only in its network, and `0.0.0.0` exposes only its published ports. On this machine
 * they would be unusable, or open to everyone. So every address moves to the loopback interface. A listener gets its
 * advertised port, which is the one that the container publishes. Names and security protocols never change.
 */
import { interBrokerListenerOf } from '../../broker/config/listener-config.ts';
import { type EndPoint, parseEndPoint } from '../../broker/config/listeners.ts';
import {
  bootstrapServersOf,
  controllerEndPointsOf,
  controllerNamesOf,
  votersOf,
} from '../../broker/config/quorum-config.ts';
import { ConfigValues } from '../../broker/config/values.ts';
import { addressText } from '../../ports/address.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { Settings } from './variables.ts';

export interface PortChoice {
  /** The port of the first client listener. */
  readonly port: number | undefined;
  /** Gives every listener a free port, unless other nodes must find it. */
  readonly isTemporary: boolean;
}

const LOOPBACK = '127.0.0.1';
const DEFAULT_PORT = '9092';
export const CONTROLLER_LISTS = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers'];
const ADVERTISED = 'advertised.listeners';
const INTER_BROKER = 'inter.broker.listener.name';

const isLoopback = (host: string): boolean => /^(?:localhost|127(?:\.\d+){3}|::1)$/i.test(host);
const boundHost = (host: string): string => (isLoopback(host) && !/^localhost$/i.test(host) ? host : LOOPBACK);
const listText = (endPoints: readonly EndPoint[]): string =>
  endPoints.map((each) => `${each.name}://${addressText(each)}`).join(',');

/** Returns null if an entry is invalid, which the broker's validation reports. */
function endPointsOf(settings: Settings, name: string): EndPoint[] | null {
  const texts = (settings.get(name) ?? '').split(',').filter((text) => text.trim() !== '');
  const endPoints = texts.flatMap((text) => parseEndPoint(text) ?? []);
  return endPoints.length === texts.length ? endPoints : null;
}

/** Supplies `listeners` as the images do: from the advertised listeners, or from the host and port settings of Kafka 2. */
export function deriveListeners(settings: Settings): void {
  if (settings.has('listeners')) return;
  const advertised = endPointsOf(settings, ADVERTISED) ?? [];
  if (advertised.length > 0) {
    settings.set('listeners', listText(advertised.map((each) => ({ ...each, host: '0.0.0.0' }))));
    return;
  }
  const [host, port, advertisedHost, advertisedPort] = [
    'host.name',
    'port',
    'advertised.host.name',
    'advertised.port',
  ].map((name) => {
    const value = settings.get(name)?.trim();
    settings.delete(name);
    return value;
  });
  settings.set('listeners', `PLAINTEXT://${host ?? ''}:${port ?? DEFAULT_PORT}`);
  if (settings.has(ADVERTISED) || (advertisedHost ?? advertisedPort) === undefined) return;
  settings.set(ADVERTISED, `PLAINTEXT://${advertisedHost ?? host ?? ''}:${advertisedPort ?? port ?? DEFAULT_PORT}`);
}

/** Moves the listeners. `isAlone` removes the controller listeners, and with them the quorum's settings. */
export function moveListenersToLoopback(settings: Settings, { port, isTemporary }: PortChoice, isAlone: boolean): void {
  const [listeners, advertised] = [endPointsOf(settings, 'listeners'), endPointsOf(settings, ADVERTISED)];
  if (listeners === null || advertised === null) return;
  const controllerNames = controllerNamesOf(new ConfigValues(settings));
  const publicOf = (listener: EndPoint): EndPoint => advertised.find(({ name }) => name === listener.name) ?? listener;
  const isForHost = (listener: EndPoint): number => Number(isLoopback(publicOf(listener).host));
  const given = listeners.filter(({ name }) => !controllerNames.has(name));
  // The `ready` line shows the first listener, so that is the one which the container offers to its host.
  const clients = [...given].sort((a, b) => isForHost(b) - isForHost(a));
  if (clients[0] !== given[0] && !settings.has(INTER_BROKER) && !settings.has('security.inter.broker.protocol'))
    settings.set(INTER_BROKER, interBrokerListenerOf(new ConfigValues(settings), given));

  if (isAlone) for (const name of CONTROLLER_LISTS) settings.delete(name);
  const controllers = listeners
    .filter(({ name }) => controllerNames.has(name) && !isAlone)
    .map((each) => ({ ...each, host: boundHost(each.host) }));
  const taken = new Set(controllers.map((each) => each.port));
  const moved = clients.map((listener, index): EndPoint => {
    const { host, port: published } = publicOf(listener);
    const chosen = (index === 0 ? port : undefined) ?? (isTemporary ? 0 : undefined);
    const free = chosen ?? [published, listener.port].find((each) => !taken.has(each)) ?? 0;
    taken.add(free);
    return { name: listener.name, host: isLoopback(host) ? host : LOOPBACK, port: free };
  });
  settings.set(
    'listeners',
    listText([...moved.map((each) => ({ ...each, host: boundHost(each.host) })), ...controllers]),
  );
  // `localhost` stays, because a certificate may name it. An advertised name without a listener stays to be reported.
  const strays = advertised.filter(({ name }) => !listeners.some((each) => each.name === name));
  const named = [...moved.filter((each) => each.port !== 0 && each.host !== boundHost(each.host)), ...strays];
  if (named.length > 0) settings.set(ADVERTISED, listText(named));
  else settings.delete(ADVERTISED);
}

/**
 * Whether the node is a broker and the only controller that any of its settings names. On loopback, a bootstrap server
 * is this node if it has the port of a controller listener.
 */
export function isOnlyController(settings: Settings, initialControllers: string | undefined): boolean {
  const config = new ConfigValues(settings);
  const ports = controllerEndPointsOf(config).map(({ port }) => port);
  const voters = [...votersOf(config).map(({ nodeId }) => nodeId), ...idsIn(initialControllers ?? '')];
  const servers = bootstrapServersOf(config);
  return (
    config.isBroker &&
    config.isController &&
    voters.length + servers.length > 0 &&
    voters.every(
      (nodeId) => nodeId === Number(settings.get('node.id') ?? settings.get('broker.id') ?? config.nodeId),
    ) &&
    new Set(servers.map(({ host }) => host)).size <= 1 &&
    servers.every(({ port }) => ports.includes(port))
  );
}

const idsIn = (list: string): number[] => [...list.matchAll(/(\d+)@/g)].map(([, id]) => Number(id));

/** Replaces the hosts in a list of controllers: `HOST:PORT` or `ID@HOST:PORT`, with anything after the port. */
export function controllersOnLoopback(name: string, list: string): string {
  const owners = new Map<string, string>();
  const moved = list.split(',').map((text) => {
    const [, id = '', host, port, rest] = /^(\d+@)?(\[[^\]]*\]|[^:@]*):(\d+)(.*)$/.exec(text.trim()) ?? [];
    if (host === undefined) return text;
    const address = addressText({ host: boundHost(host.replace(/^\[|\]$/g, '')), port: Number(port) });
    const other = owners.get(address) ?? host;
    if (other !== host) {
      throw new UsageError(
        `${name}: ${other} and ${host} both use port ${port}, and --from-env runs every node on this machine. ` +
          'Give each node its own ports, or add --keep-addresses if these hosts exist',
      );
    }
    owners.set(address, host);
    return `${id}${address}${rest}`;
  });
  return moved.join(',');
}
