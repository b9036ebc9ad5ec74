import { type Clock, sleep } from '../ports/clock.ts';
import { ErrorCode } from '../protocol/errors.ts';
import { RecordBatch } from '../protocol/record-batch.ts';
import type { Log } from './log.ts';
import type { LogDirectory } from './log-directory.ts';

/**
 * Moves a partition to another log directory of the same broker (KIP-113). A future log is filled from the current log,
 * which keeps accepting appends, and replaces it once it has caught up.
 *
 * Invariant: the current log is not deleted until the future log is complete and durable. The final copy and the swap
 * happen in one synchronous step, so no append can come between them.
 *
 * After each chunk the move pauses for as long as the chunk took, or longer if the throttle requires.
 */
interface LogMoveOptions {
  readonly clock: Clock;
  readonly current: Log;
  readonly future: Log;
  readonly target: LogDirectory;
  /** replica.alter.log.dirs.io.max.bytes.per.second */
  readonly bytesPerSecondMax: () => number;
  /** Called when both logs are equal. It must swap them synchronously. */
  readonly onCaughtUp: (move: LogMove) => void;
  readonly onProblem: (message: string) => void;
}

const CHUNK_BYTES = 256 * 1024;
/** The most chunks that the final synchronous step may copy. If more remain, the move continues with pauses. */
const LAST_TURN_CHUNKS_MAX = 16;
const PAUSE_MS_MAX = 60_000;

type Step = 'copied' | 'caughtUp' | 'failed';

export class LogMove {
  readonly current: Log;
  readonly future: Log;
  readonly target: LogDirectory;
  private readonly options: LogMoveOptions;
  private truncationCount: number;
  private isStopped = false;
  private lastBytes = 0;

  constructor(options: LogMoveOptions) {
    this.options = options;
    this.current = options.current;
    this.future = options.future;
    this.target = options.target;
    this.truncationCount = options.current.truncationCount;
  }

  /** The number of offsets by which the future log is behind. */
  get lag(): number {
    return this.current.logEndOffset - this.future.logEndOffset;
  }

  /** Stops copying. The future log's directory is kept. */
  stop(): void {
    this.isStopped = true;
  }

  /** Resolves when the logs have been swapped or the move is aborted. */
  async run(): Promise<void> {
    const { clock } = this.options;
    let isFlushed = false;
    while (!this.isStopped) {
      const startMs = clock.monotonic();
      const step = isFlushed ? this.lastTurn() : this.copyChunk();
      if (step === 'failed' || this.isStopped) return;
      if (step === 'copied') {
        await this.rest(clock.monotonic() - startMs);
        continue;
      }
      if (isFlushed && this.future.isQuiet) return this.options.onCaughtUp(this);
      try {
        // Flush most of the data first, so that little remains after the swap.
        await this.future.flush();
        await this.future.epochs.settled();
      } catch {
        return; // The future log is offline and has reported it.
      }
      isFlushed = true;
    }
  }

  private rest(workedMs: number): Promise<void> {
    const throttledMs = (this.lastBytes / this.options.bytesPerSecondMax()) * 1000 - workedMs;
    return sleep(this.options.clock, Math.min(Math.max(workedMs, throttledMs, 0), PAUSE_MS_MAX));
  }

  private lastTurn(): Step {
    for (let chunk = 0; chunk < LAST_TURN_CHUNKS_MAX; chunk++) {
      const step = this.copyChunk();
      if (step !== 'copied') return step;
    }
    return 'copied';
  }

  private copyChunk(): Step {
    const { current, future } = this;
    if (current.offline !== null || future.offline !== null) return 'failed';
    if (current.truncationCount !== this.truncationCount || future.logEndOffset > current.logEndOffset) {
      this.truncationCount = current.truncationCount;
      future.truncateFully(current.logStartOffset);
    }
    if (future.logEndOffset < current.logStartOffset) future.truncateFully(current.logStartOffset);
    if (future.logEndOffset === current.logEndOffset) return 'caughtUp';
    const read = current.read(future.logEndOffset, {
      maxBytes: CHUNK_BYTES,
      maxOffset: current.logEndOffset,
      minOneBatch: true,
    });
    if (read.kind === 'rejected' || read.slice === null) {
      return this.fail(read.kind === 'rejected' ? read.message : `nothing to read at offset ${future.logEndOffset}`);
    }
    const bytes = Buffer.allocUnsafe(read.slice.length);
    const length = read.slice.file.readInto(bytes, read.slice.position);
    this.lastBytes = length;
    const first = new RecordBatch(bytes);
    // The log start offset is inside a batch, so keep the whole batch.
    if (first.baseOffset < future.logEndOffset) future.truncateFully(first.baseOffset);
    const appended = future.appendAsFollower(bytes.subarray(0, length));
    if (appended.kind === 'appended') return 'copied';
    return appended.errorCode === ErrorCode.KAFKA_STORAGE_ERROR ? 'failed' : this.fail(appended.message);
  }

  private fail(reason: string): Step {
    this.options.onProblem(`${this.current.directory}: the move to ${this.target.path} was aborted: ${reason}`);
    return 'failed';
  }
}
