import { createHash } from 'node:crypto';
import type { Address } from '../../ports/network.ts';
import { type EndPoint, parseEndPoint } from './listeners.ts';
import type { ConfigValues } from './values.ts';

/**
 * Parses `process.roles`, `controller.quorum.voters` and the controller listeners (KIP-500, KIP-595).
 *
 * A node with both roles and no voters is a standalone broker: a single-node quorum that needs no controller listener.
 * This lets `mqlab broker` start without a config file.
 */
export interface VoterAddress extends Address {
  readonly nodeId: number;
}

const FORM = /^(\d+)@(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/;
const PORT_MAX = 65535;
const UUID_BYTES = 16;
const VOTERS = 'controller.quorum.voters';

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
  if (voters.length === 0) {
    if (isBroker && isController) return;
    errors.push(`Invalid value '${text}' for configuration ${VOTERS}: it is required when process.roles=${roles}`);
    return;
  }
  if (isController && !ids.includes(nodeId)) {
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
