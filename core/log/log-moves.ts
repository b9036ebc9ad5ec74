import type { Clock } from '../ports/clock.ts';
import { type Files, FilesError } from '../ports/files.ts';
import type { Random } from '../ports/random.ts';
import { writeTopicId } from './checkpoint-files.ts';
import { FOLDER_NAME_MAX, futureDirName, joinPath, partitionDirName } from './file-names.ts';
import type { Log } from './log.ts';
import type { LogDirectory } from './log-directory.ts';
import { LogMove } from './log-move.ts';

/**
 * Starts, resumes and cancels a broker's moves between log directories. A partition has at most one.
 *
 * Invariant: a future log is stored in `<topic>-<partition>.<uid>-future` until the swap. The old directory is deleted
 * once the new one is durable. A crash in between leaves two directories, and the next startup keeps the longer log.
 */
interface MovableLog {
  readonly log: Log;
  readonly topicId: string | null;
}

/** The outcome of a request to move a partition. */
export type MoveRequest = 'begun' | 'alreadyThere' | 'unknownDirectory' | 'offline' | 'cordoned' | 'unknownPartition';

interface LogMovesOptions {
  readonly files: Files;
  readonly clock: Clock;
  readonly random: Random;
  readonly onProblem: (message: string) => void;
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly bytesPerSecondMax: () => number;
  /** The partition's current log, if it can be moved. */
  readonly current: (folder: string) => MovableLog | undefined;
  /** Opens a future log; it may be offline. */
  readonly openFuture: (target: LogDirectory, name: string, current: Log) => Log;
  /**
   * Writes all checkpoints, so that stale entries from an earlier stay in the target directory are not applied to the
   * new log.
   */
  readonly checkpointAll: () => Promise<void>;
  /** Synchronously makes the future log the partition's current log. */
  readonly changePlaces: (folder: string, future: Log, target: LogDirectory) => void;
  /** Deletes the old log. */
  readonly removeOld: (folder: string, old: Log) => void;
}

export class LogMoves {
  private readonly options: LogMovesOptions;
  private readonly running = new Map<string, LogMove>();
  /** Future logs found at startup. */
  private readonly unfinished = new Map<string, { readonly target: LogDirectory; readonly name: string }>();
  private isClosed = false;

  constructor(options: LogMovesOptions) {
    this.options = options;
  }

  targetOf(folder: string): LogDirectory | undefined {
    return this.running.get(folder)?.target;
  }

  /** The moves into `target`. */
  into(target: LogDirectory): LogMove[] {
    return [...this.running.values()].filter((move) => move.target === target);
  }

  /** Registers a future log that was found at startup. */
  found(folder: string, target: LogDirectory, name: string): void {
    this.unfinished.set(folder, { target, name });
  }

  /** Resumes interrupted moves. A future log is left alone if its partition has no readable current log. */
  resume(directoryOf: (folder: string) => unknown): void {
    for (const [folder, { target, name }] of this.unfinished) {
      const current = this.options.current(folder);
      if (current === undefined || target.offline !== null) continue;
      if (directoryOf(folder) === target) this.remove(target, name);
      else this.begin(folder, current, target, name);
    }
    this.unfinished.clear();
  }

  request(current: MovableLog, target: LogDirectory): MoveRequest {
    const { topic, partition } = current.log;
    const name = futureDirName(topic, partition, this.options.random.uuid().toString('hex'));
    if (name.length > FOLDER_NAME_MAX) return 'offline';
    return this.begin(partitionDirName(topic, partition), current, target, name) ? 'begun' : 'offline';
  }

  private begin(folder: string, { log: current, topicId }: MovableLog, target: LogDirectory, name: string): boolean {
    const { files, clock, onProblem, bytesPerSecondMax } = this.options;
    const future = this.options.openFuture(target, name, current);
    if (future.offline !== null) return false;
    const onCaughtUp = (): void => this.changePlaces(folder, move, name);
    const move = new LogMove({ clock, current, future, target, bytesPerSecondMax, onCaughtUp, onProblem });
    this.running.set(folder, move);
    const run = async (): Promise<void> => {
      if (topicId !== null) await writeTopicId(files, joinPath(target.path, name), topicId);
      await this.options.checkpointAll();
      await move.run();
    };
    run()
      .catch((error: unknown) => {
        if (!this.isClosed && this.running.get(folder) === move) {
          onProblem(`${current.directory}: the move to ${target.path} was aborted: ${String(error)}`);
        }
      })
      .finally(() => {
        if (this.running.get(folder) === move) this.cancel(folder);
      });
    return true;
  }

  private changePlaces(folder: string, move: LogMove, name: string): void {
    if (this.running.get(folder) !== move || this.options.current(folder)?.log !== move.current) return;
    const { current, future, target } = move;
    future.config = current.config;
    future.raiseStart(current.logStartOffset);
    future.updateHighWatermark(current.highWatermark);
    try {
      future.moveTo(joinPath(target.path, folder));
    } catch (error) {
      if (!(error instanceof FilesError)) throw error;
      this.options.onProblem(`${joinPath(target.path, name)} could not be renamed: ${error.message}`);
      return;
    }
    this.running.delete(folder);
    current.retire(future);
    this.options.changePlaces(folder, future, target);
    future
      .flush()
      .then(() => this.options.removeOld(folder, current))
      .catch(() => {}); // The new log is offline and has reported it. Keep the old directory.
  }

  /** Cancels a partition's move and deletes the future log. */
  cancel(folder: string): void {
    const move = this.running.get(folder);
    if (move === undefined) return;
    this.running.delete(folder);
    move.stop();
    const name = move.future.directory.slice(move.target.path.length + 1);
    move.future.closeFiles();
    if (move.target.offline === null && !this.isClosed) this.remove(move.target, name);
  }

  /** Aborts the moves into a failed directory, and those of logs that went offline with it. */
  directoryFailed(directory: LogDirectory): void {
    for (const [folder, move] of [...this.running]) {
      if (move.target === directory || move.current.offline !== null) this.cancel(folder);
    }
  }

  /** Stops all moves at shutdown. The next startup resumes them. */
  close(): void {
    this.isClosed = true;
    for (const folder of [...this.running.keys()]) this.cancel(folder);
  }

  private remove(directory: LogDirectory, name: string): void {
    try {
      this.options.files.remove(joinPath(directory.path, name));
    } catch (error) {
      this.options.onProblem(`${joinPath(directory.path, name)} could not be removed: ${String(error)}`);
    }
  }
}
