import { type LogDirectory, LogDirectoryError } from '../log/log-directory.ts';
import { addressText } from '../ports/address.ts';
import type { Environment } from '../ports/environment.ts';
import type { Files } from '../ports/files.ts';
import type { Ports } from '../ports/ports.ts';
import { ElectionStateFile } from '../quorum/election-state-file.ts';
import { hasNoQuorumFiles, writeInitialVoters } from '../quorum/initial-voters.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import { metadataDirectory } from '../quorum/quorum-log.ts';
import { dynamicVoter, type Voter, VoterSet } from '../quorum/voters.ts';
import {
  advertisedControllerListenersOf,
  bootstrapServersOf,
  defaultControllerHostOf,
  isStandalone,
  namesOnlyItself,
  votersOf,
} from './config/quorum-config.ts';
import type { ConfigValues } from './config/values.ts';

/**
 * Decides which quorum a node starts in, from its configuration and its metadata log directory.
 *
 * Invariant: a node starts a new quorum only if it was formatted for that, or if its configuration names no other node.
 * A directory that has led a quorum of its own never joins another, because that would truncate its log.
 */
const FORMAT = 'mqlab storage format --cluster-id ID --config FILE';

/** The node as a voter, with the listeners under which others find it. */
export function ownVoterOf(config: ConfigValues, directoryId: string, environment?: Environment): Voter {
  const host = defaultControllerHostOf(config, environment);
  const listeners = advertisedControllerListenersOf(config).map((each) => ({ ...each, host: each.host || host }));
  return dynamicVoter(config.nodeId, directoryId, listeners);
}

/** Throws if the node would have to join a cluster whose id it does not know. Call it for unformatted directories. */
export function checkFormatsItself(config: ConfigValues): void {
  if (votersOf(config).length > 0 || isStandalone(config) || namesOnlyItself(config)) return;
  const how = config.isController
    ? ' and one of --standalone (the first controller), --no-initial-controllers (one that joins) or --initial-controllers'
    : '';
  throw new LogDirectoryError(
    `${config.metadataLogDir} is not formatted, and controller.quorum.bootstrap.servers names other nodes. Format it with ${FORMAT}${how}. Use the same ID on every node. A static quorum, with controller.quorum.voters, needs no formatting.`,
  );
}

/** Formats a new directory as `--standalone` does, for a node that is its own only bootstrap server. */
export async function formatIfSoleVoter(ports: Ports, config: ConfigValues, directory: LogDirectory): Promise<void> {
  const { files, clock } = ports;
  if (!hasNoQuorumFiles(files, directory.path)) return;
  const voters = new VoterSet([ownVoterOf(config, directory.directoryId, ports.environment)]);
  await writeInitialVoters(files, directory.path, voters, clock.now());
}

/** The voters that apply while the directory has no VotersRecord. None for a node that learns them from the leader. */
export function staticVotersOf(files: Files, config: ConfigValues, logDir: string, clusterId: string): Voter[] {
  const configured = votersOf(config).map(({ nodeId, host, port }) => ({ nodeId, address: { host, port } }));
  if (configured.length > 0) return configured;
  const { nodeId } = config;
  if (isStandalone(config)) return [{ nodeId, address: null }];
  if (storedVoterIds(files, logDir, clusterId)?.join() !== String(nodeId)) return [];
  return [{ nodeId, address: ownVoterOf(config, '').address }];
}

function storedVoterIds(files: Files, logDir: string, clusterId: string): readonly number[] | null {
  const file = new ElectionStateFile(files, metadataDirectory(logDir), clusterId, []);
  file.read();
  return file.storedVoterIds;
}

/** Why the opened quorum contradicts the configuration, or null. */
export function quorumProblem(config: ConfigValues, quorum: MetadataQuorum): string | null {
  const logDir = config.metadataLogDir;
  const { voters, isVoter } = quorum;
  if (isStandalone(config)) {
    const isOwn = quorum.isDynamic ? isVoter && voters.ids.length === 1 : quorum.storedVoterIds?.length !== 0;
    if (isOwn) return null;
    return `${logDir} belongs to a cluster with other controllers. Start the node with its server.properties, including its controller listener and controller.quorum.bootstrap.servers.`;
  }
  if (isVoter && !config.isController) {
    return `node ${config.nodeId} is a voter in ${logDir}, so process.roles must include controller. To make it a broker only, remove it from the quorum first.`;
  }
  const stored = voters.ids.length === 0 ? (quorum.storedVoterIds ?? []) : [];
  if (!stored.includes(config.nodeId)) return null;
  return `${logDir} belongs to a static quorum with the voters ${stored.join(', ')}. Set controller.quorum.voters, or first run: mqlab features upgrade --feature kraft.version=1`;
}

/** A warning for the only voter of a quorum whose configuration names other controllers, or null. */
export function aloneWarning(config: ConfigValues, { voters, isVoter, isDynamic }: MetadataQuorum): string | null {
  const others = bootstrapServersOf(config, { withoutItself: true });
  if (!isVoter || voters.ids.length > 1 || others.length === 0 || isStandalone(config)) return null;
  const upgrade = isDynamic ? '' : ' To let them join, first run: mqlab features upgrade --feature kraft.version=1';
  return `warning: node ${config.nodeId} is the only voter of its quorum, and does not connect to ${others.map(addressText).join(', ')}. This is expected on the first controller of a new cluster. On any other, stop the node, move ${config.metadataLogDir} away, and format it with --no-initial-controllers.${upgrade}`;
}
