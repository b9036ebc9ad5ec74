import { AtomicFile } from '../log/checkpoint-files.ts';
import type { Files } from '../ports/files.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import type { ElectionState } from './raft-events.ts';

/**
 * The `quorum-state` file in Kafka's format. It holds the epoch, its leader and this node's vote, and is replaced
 * atomically.
 *
 * - data_version 0, for static voters, lists them for validation. `appliedOffset` is always 0, as in Kafka.
 * - data_version 1, for any other node, has the directory id of the candidate that it voted for.
 */
const FILE_NAME = 'quorum-state';
export const NO_ELECTION: ElectionState = { epoch: 0, leaderId: -1, votedId: -1 };

export class ElectionStateFile {
  private readonly file: AtomicFile;
  private readonly clusterId: string;
  private readonly voterIds: readonly number[];
  /** The static voters in the file that was read. Null if there was no file. */
  storedVoterIds: readonly number[] | null = null;

  /** `voterIds`: the static voters, or none. */
  constructor(files: Files, directory: string, clusterId: string, voterIds: readonly number[]) {
    this.file = new AtomicFile(files, directory, FILE_NAME);
    this.clusterId = clusterId;
    this.voterIds = voterIds;
  }

  /** Throws if the file is invalid or lists different voters. The message names the file and the cause. */
  read(): ElectionState {
    const text = this.file.read();
    return text === null ? NO_ELECTION : this.parse(text);
  }

  private parse(text: string): ElectionState {
    let content: unknown;
    try {
      content = JSON.parse(text);
    } catch {
      throw this.unsound('it is not valid JSON');
    }
    if (typeof content !== 'object' || content === null) throw this.unsound('it is not a JSON object');
    const fields = content as Record<string, unknown>;
    const version = fields.data_version;
    if (version !== 0 && version !== 1) throw this.unsound(`data_version is ${String(version)}, not 0 or 1`);
    const { clusterId } = fields;
    if (typeof clusterId === 'string' && clusterId !== '' && clusterId !== this.clusterId) {
      throw this.unsound(`it belongs to cluster ${clusterId}, not ${this.clusterId}`);
    }
    const integer = (name: string, least: number): number => {
      const value = fields[name];
      if (!Number.isInteger(value) || (value as number) < least) {
        throw this.unsound(`${name} is ${JSON.stringify(value)}`);
      }
      return value as number;
    };
    this.storedVoterIds = version === 0 ? this.checkedVoters(fields.currentVoters) : [];
    const { votedDirectoryId } = fields;
    return {
      epoch: integer('leaderEpoch', 0),
      leaderId: integer('leaderId', -1),
      votedId: integer('votedId', -1),
      ...(typeof votedDirectoryId === 'string' && votedDirectoryId !== ZERO_UUID ? { votedDirectoryId } : {}),
    };
  }

  private checkedVoters(voters: unknown): number[] {
    if (!Array.isArray(voters)) throw this.unsound('it has no currentVoters');
    const ids = voters.map((voter: unknown) => Number((voter as { voterId?: unknown } | null)?.voterId));
    ids.sort((a, b) => a - b);
    if (ids.length > 0 && this.voterIds.length > 0 && ids.join() !== this.voterIds.join()) {
      throw this.unsound(`its voters are ${ids.join(', ')}, but the configured voters are ${this.voterIds.join(', ')}`);
    }
    return ids;
  }

  private unsound(cause: string): Error {
    return new Error(`${this.file.path} cannot be used: ${cause}`);
  }

  /** Resolves when the file is durable. */
  write(state: ElectionState, isStatic = this.voterIds.length > 0): Promise<void> {
    const { epoch, leaderId, votedId, votedDirectoryId = ZERO_UUID } = state;
    if (!isStatic) {
      return this.file.write(
        JSON.stringify({ leaderId, leaderEpoch: epoch, votedId, votedDirectoryId, data_version: 1 }),
      );
    }
    const content = {
      clusterId: '',
      leaderId,
      leaderEpoch: epoch,
      votedId,
      appliedOffset: 0,
      currentVoters: this.voterIds.map((voterId) => ({ voterId })),
      data_version: 0,
    };
    return this.file.write(JSON.stringify(content));
  }
}
