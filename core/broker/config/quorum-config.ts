import { createHash } from 'node:crypto';
import type { Environment } from '../../ports/environment.ts';
import type { Address } from '../../ports/network.ts';
import { type EndPoint, ipText, isWildcard, parseEndPoint } from './listeners.ts';
import type { ConfigValues } from './values.ts';

/**
 * Parses `process.roles`, the controller listeners, and the two ways to name the quorum: `controller.quorum.voters`
 * (KIP-595) and `controller.quorum.bootstrap.servers` (KIP-853).
 *
 * A node with both roles and neither setting is a standalone broker: a single-node quorum that needs no controller
 * listener. This lets `mqlab broker` start without a config file.
 */
interface VoterAddress extends Address {
  readonly nodeId: number;
}

const FORM = /^(\d+)@(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/;
const PORT_MAX = 65535;
const UUID_BYTES = 16;
const VOTERS = 'controller.quorum.voters';
const BOOTSTRAP = 'controller.quorum.bootstrap.servers';

/** Returns null unless the text has the form ID@HOST:PORT. */
export function parseVoter(text: string): VoterAddress | null {
  const match = FORM.exec(text.trim());
  if (match === null || Number(match[4]) > PORT_MAX) return null;
  return { nodeId: Number(match[1]), host: match[2] ?? match[3]!, port: Number(match[4]) };
}

/** Cache of parsed voter lists. They are read often and never change. */
const parsed = new WeakMap<readonly string[], readonly VoterAddress[]>();

export function votersOf(config: ConfigValues): readonly VoterAddress[] {
  const texts = config.list(VOTERS);
  let voters = parsed.get(texts);
  if (voters === undefined) parsed.set(texts, (voters = texts.flatMap((text) => parseVoter(text) ?? [])));
  return voters;
}

/** Kafka accepts a listener name before the address, and ignores it. */
function parseBootstrapServer(text: string): Address | null {
  const parsed = parseEndPoint(text.includes('://') ? text : `ANY://${text.trim()}`);
  return parsed === null || parsed.host === '' ? null : { host: parsed.host, port: parsed.port };
}

export function bootstrapServersOf(config: ConfigValues, { withoutItself = false } = {}): readonly Address[] {
  const servers = config.list(BOOTSTRAP).flatMap((text) => parseBootstrapServer(text) ?? []);
  return withoutItself ? servers.filter((server) => ownListenerAt(config, server) === undefined) : servers;
}

function advertisedOf(config: ConfigValues): readonly EndPoint[] {
  return config.list('advertised.listeners').flatMap((text) => parseEndPoint(text) ?? []);
}

const isLoopback = (host: string): boolean => /^(127\.[\d.]+|::1)$/.test(ipText(host));

/** The controller listener of this node that an address reaches, as far as the configuration tells. */
function ownListenerAt(config: ConfigValues, { host, port }: Address): EndPoint | undefined {
  const advertised = advertisedOf(config).filter((each) => ipText(each.host) === ipText(host));
  return controllerEndPointsOf(config).find((own) => {
    if (advertised.some((each) => each.name === own.name && each.port === port)) return true;
    const isOwnHost = isWildcard(own.host)
      ? isLoopback(host) || advertised.length > 0
      : ipText(own.host) === ipText(host);
    return isOwnHost && own.port === port;
  });
}

/** Whether every bootstrap server is this node, as in Kafka's quickstart. */
export function namesOnlyItself(config: ConfigValues): boolean {
  if (votersOf(config).length > 0 || config.list(BOOTSTRAP).length === 0) return false;
  return bootstrapServersOf(config, { withoutItself: true }).length === 0;
}

/**
 * Whether the node is a cluster of its own that no other node can join. Kafka's quickstart file is one too if `--port`
 * has replaced its listeners: it has one bootstrap server on its own host, and no controller listener.
 */
export function isStandalone(config: ConfigValues): boolean {
  if (votersOf(config).length > 0 || !config.isBroker || !config.isController) return false;
  const [first, ...more] = bootstrapServersOf(config);
  if (first === undefined) return true;
  const isOwnHost = isLoopback(first.host) || advertisedOf(config).some(({ host }) => host === first.host);
  return more.length === 0 && isOwnHost && controllerEndPointsOf(config).length === 0;
}

/** The listener on which nodes connect to controllers. */
export function controllerListenerNameOf(config: ConfigValues): string {
  return (config.list('controller.listener.names')[0] ?? 'CONTROLLER').toUpperCase();
}

/**
 * The controller listeners as other nodes reach them, in the order of `controller.listener.names`. The host is empty if
 * a listener binds to all interfaces, and neither `advertised.listeners` nor a bootstrap server names it.
 */
export function advertisedControllerListenersOf(config: ConfigValues): readonly EndPoint[] {
  const bound = controllerEndPointsOf(config);
  return [...controllerNamesOf(config)].flatMap((name) => {
    const own = bound.find((each) => each.name === name);
    if (own === undefined) return [];
    const advertised = advertisedOf(config).find((each) => each.name === name);
    if (advertised !== undefined || !isWildcard(own.host)) return [advertised ?? own];
    const named = bootstrapServersOf(config).find(
      (server) => !isLoopback(server.host) && ownListenerAt(config, server)?.name === name,
    );
    return [{ ...own, host: named?.host ?? '' }];
  });
}

/** The host for a controller listener that has none. In a cluster on several machines, it is not localhost. */
export function defaultControllerHostOf(config: ConfigValues, environment: Environment | undefined): string {
  if (bootstrapServersOf(config).every(({ host }) => isLoopback(host))) return 'localhost';
  return advertisedOf(config).find(({ host }) => !isLoopback(host))?.host ?? environment?.hostName?.() ?? 'localhost';
}

/** The entries of `listeners` that are named in `controller.listener.names`. */
export function controllerEndPointsOf(config: ConfigValues): readonly EndPoint[] {
  const names = controllerNamesOf(config);
  return config.list('listeners').flatMap((text) => {
    const endPoint = parseEndPoint(text);
    return endPoint !== null && names.has(endPoint.name) ? [endPoint] : [];
  });
}

export function controllerNamesOf(config: ConfigValues): ReadonlySet<string> {
  return new Set(config.list('controller.listener.names').map((name) => name.toUpperCase()));
}

/** Applies Kafka's consistency rules for roles, voters and listeners. */
export function checkQuorum(config: ConfigValues, errors: string[]): void {
  const text = config.text(VOTERS) ?? '';
  const named = config.list(VOTERS);
  for (const each of named) {
    if (parseVoter(each) === null) {
      errors.push(`Invalid value ${each} for configuration ${VOTERS}: expected ID@HOST:PORT`);
    }
  }
  for (const each of config.list(BOOTSTRAP)) {
    if (parseBootstrapServer(each) === null) {
      errors.push(`Invalid value ${each} for configuration ${BOOTSTRAP}: expected HOST:PORT`);
    }
  }
  const voters = votersOf(config);
  const ids = voters.map((each) => each.nodeId);
  if (new Set(ids).size < ids.length) {
    errors.push(`Invalid value ${text} for configuration ${VOTERS}: duplicate node id`);
  }
  const { isBroker, isController, nodeId } = config;
  const roles = config.text('process.roles');
  if (!isBroker && !isController) {
    errors.push(`Invalid value ${roles} for configuration process.roles: expected broker, controller or both`);
  }
  if (!isController && config.boolean('controller.quorum.auto.join.enable')) {
    errors.push('Invalid value true for configuration controller.quorum.auto.join.enable: only a controller can join');
  }
  if (isStandalone(config)) return;
  if (voters.length === 0 && config.list(BOOTSTRAP).length === 0) {
    errors.push(
      `Invalid value '${text}' for configuration ${VOTERS}: it is required when process.roles=${roles}, unless ${BOOTSTRAP} is set`,
    );
    return;
  }
  if (isController && voters.length > 0 && !ids.includes(nodeId)) {
    errors.push(
      `Invalid value ${text} for configuration ${VOTERS}: node ${nodeId} has the controller role and must be a voter`,
    );
  }
  if (!isController && ids.includes(nodeId)) {
    errors.push(
      `Invalid value ${text} for configuration ${VOTERS}: node ${nodeId} does not have the controller role and must not be a voter`,
    );
  }
  const own = controllerEndPointsOf(config);
  if (isController && own.length === 0) {
    const names = config.text('controller.listener.names');
    errors.push(
      `Invalid value ${config.text('listeners')} for configuration listeners: a controller needs one of ${names}`,
    );
  }
  if (!isController && own.length > 0) {
    errors.push(
      `Invalid value ${config.text('listeners')} for configuration listeners: ${own[0]!.name} is a controller listener, but process.roles=${roles}`,
    );
  }
}

/**
 * Derives the id of a new multi-node cluster from its voters, so that log directories need not be formatted first.
 * Returns null for a standalone broker, which uses a random id.
 */
export function clusterIdOfVoters(config: ConfigValues): string | null {
  const voters = votersOf(config);
  if (voters.length === 0) return null;
  const text = voters
    .map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`)
    .sort()
    .join(',');
  const id = createHash('sha256').update(text).digest().subarray(0, UUID_BYTES).toString('base64url');
  // On a command line it would look like an option.
  return id.startsWith('-') ? `A${id.slice(1)}` : id;
}
