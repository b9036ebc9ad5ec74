import {
  controllerListenerNameOf,
  isStandalone,
  namesOnlyItself,
  parseVoter,
  votersOf,
} from '../../broker/config/quorum-config.ts';
import type { ConfigValues } from '../../broker/config/values.ts';
import { ownVoterOf } from '../../broker/quorum-start.ts';
import type { Ports } from '../../ports/ports.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { hasNoQuorumFiles, writeInitialVoters } from '../../quorum/initial-voters.ts';
import { dynamicVoter, type Voter, VoterSet } from '../../quorum/voters.ts';
import { UsageError } from '../../support/usage-error.ts';
import { directoryIdOf } from './directory-id.ts';

/** The three ways in which `mqlab storage format` prepares a controller for a dynamic quorum (KIP-853). */
export interface QuorumFlags {
  readonly standalone?: boolean;
  /** The list of `--initial-controllers`, or false for `--no-initial-controllers`. */
  readonly initialControllers?: string | boolean;
}

interface QuorumFormat {
  /** The initial voters, or null for a node that joins a quorum. */
  readonly voters: VoterSet | null;
  /** The id of the metadata log directory. */
  readonly directoryId: string;
}

/** Returns null if the node has static voters, is a standalone broker, or is only a broker. Throws UsageError. */
export function quorumFormatOf(config: ConfigValues, flags: QuorumFlags, directoryId: string): QuorumFormat | null {
  const { standalone, initialControllers } = flags;
  const list = typeof initialControllers === 'string' ? initialControllers : null;
  const leading = standalone ? '--standalone' : list === null ? null : '--initial-controllers';
  if (votersOf(config).length > 0) {
    if (leading === null) return null;
    throw new UsageError(
      `${leading} cannot be used with controller.quorum.voters. For a dynamic quorum, set controller.quorum.bootstrap.servers instead.`,
    );
  }
  if (isStandalone(config)) {
    if (list === null && initialControllers !== false) return null;
    throw new UsageError(
      `--${list === null ? 'no-' : ''}initial-controllers requires controller.quorum.bootstrap.servers and a controller listener`,
    );
  }
  if (!config.isController) {
    if (standalone) throw new UsageError('--standalone requires process.roles to include controller');
    if (list === null || !parseVoters(config, list).has(config.nodeId)) return null;
    throw new UsageError(`--initial-controllers lists node ${config.nodeId}, whose process.roles has no controller`);
  }
  if (list !== null) {
    const voters = parseVoters(config, list);
    return { voters, directoryId: voters.get(config.nodeId)?.directoryId ?? directoryId };
  }
  if (initialControllers === false) return { voters: null, directoryId };
  if (standalone || namesOnlyItself(config)) {
    return { voters: new VoterSet([ownVoterOf(config, directoryId, realEnvironment())]), directoryId };
  }
  throw new UsageError(
    'a controller without controller.quorum.voters needs one of --standalone (the first controller), --no-initial-controllers (one that joins) or --initial-controllers',
  );
}

/** Call this before meta.properties is written, which marks the directory as formatted. */
export async function formatQuorum(
  { files, clock }: Pick<Ports, 'files' | 'clock'>,
  { metadataLogDir }: ConfigValues,
  { voters }: QuorumFormat,
): Promise<void> {
  if (!hasNoQuorumFiles(files, metadataLogDir)) {
    throw new Error(`Refusing to format ${metadataLogDir}, which has a metadata log. Use another directory.`);
  }
  await writeInitialVoters(files, metadataLogDir, voters, clock.now());
}

function parseVoters(config: ConfigValues, list: string): VoterSet {
  const name = controllerListenerNameOf(config);
  const voters: Voter[] = [];
  for (const text of list.split(',').map((each) => each.trim())) {
    if (text === '' && voters.length > 0) continue;
    const at = text.lastIndexOf(':');
    const address = parseVoter(text.slice(0, at));
    if (address === null) throw new UsageError(`--initial-controllers ${text}: expected ID@HOST:PORT:DIRECTORY_ID`);
    const { nodeId, host, port } = address;
    const directoryId = directoryIdOf('--initial-controllers', text.slice(at + 1));
    if (voters.some((each) => each.nodeId === nodeId || each.directoryId === directoryId)) {
      throw new UsageError(`--initial-controllers ${text}: each controller needs its own node id and directory id`);
    }
    voters.push(dynamicVoter(nodeId, directoryId, [{ name, host, port }]));
  }
  return new VoterSet(voters);
}
