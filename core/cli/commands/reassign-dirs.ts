import type { Admin } from '../../client/admin/admin.ts';
import type { ReplicaMove } from '../../client/admin/log-dirs.ts';
import { replicaKey } from '../../client/admin/log-dirs.ts';
import { partValue } from '../../client/admin/parts.ts';
import { ClientError } from '../../client/client-error.ts';
import { keyOf } from '../../client/consumer/topic-partition.ts';
import { say } from '../kit/output.ts';

/** Moves replicas between the log directories of a broker, for `mqlab reassign`. */
const RETRY_MS = 100;

/** A broker accepts a directory move only once it has the replica, so this retries for up to `startMs`. */
export async function startDirMoves(admin: Admin, moves: readonly ReplicaMove[], startMs: number): Promise<void> {
  const deadlineMs = performance.now() + startMs;
  let left = [...moves];
  while (left.length > 0) {
    const results = await admin.alterReplicaLogDirsEach(left, { timeoutMs: Math.max(RETRY_MS, startMs) });
    let last = '';
    left = left.filter((move) => {
      const result = results.get(replicaKey(move));
      if (result instanceof ClientError) {
        if (result.kind !== 'REPLICA_NOT_AVAILABLE') throw result;
        last = result.message;
        return true;
      }
      say(
        `Successfully started moving log directory to ${move.logDir} for replica ${keyOf(move)} with broker ${move.brokerId}`,
      );
      return false;
    });
    if (left.length === 0) return;
    if (performance.now() >= deadlineMs)
      throw new Error(`could not start moving ${left.map(replicaKey).join(', ')} within ${startMs} ms: ${last}`);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

interface DirMoveState extends ReplicaMove {
  readonly state: 'completed' | 'in progress' | 'not begun' | 'no such replica';
  /** Null if the broker has no such replica. */
  readonly currentDir: string | null;
}

export async function dirMoveStates(admin: Admin, moves: readonly ReplicaMove[]): Promise<DirMoveState[]> {
  const brokers = [...new Set(moves.map(({ brokerId }) => brokerId))];
  const dirs = await admin.describeLogDirsEach(brokers);
  return moves.map((move) => {
    const own = partValue(dirs, String(move.brokerId));
    const holder = (isFuture: boolean): string | null =>
      own.find(({ replicas }) => replicas.some((each) => keyOf(each) === keyOf(move) && each.isFuture === isFuture))
        ?.path ?? null;
    const currentDir = holder(false);
    if (currentDir === null) return { ...move, state: 'no such replica', currentDir };
    if (currentDir === move.logDir) return { ...move, state: 'completed', currentDir };
    return { ...move, state: holder(true) === move.logDir ? 'in progress' : 'not begun', currentDir };
  });
}
