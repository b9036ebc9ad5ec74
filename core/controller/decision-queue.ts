import { ErrorCode } from '../protocol/errors.ts';
import type { Decision } from './decision.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/**
 * Serializes decisions. Each sees the records of all earlier ones, and is acknowledged once its own records are
 * committed and replayed.
 *
 * Invariant: a decision runs only in the term in which it was submitted. A decision from an earlier term, or one whose
 * append failed, is rejected with NotControllerError. Its records may still be committed.
 */
export interface MetadataLogWriter {
  /**
   * Appends the records as one batch. Resolves once they are committed and replayed. Rejects if this node loses
   * leadership.
   */
  append(records: readonly NewMetadataRecord[]): Promise<{ readonly lastOffset: number }>;
  /** The offset of the next record. */
  readonly logEndOffset: number;
}

/** Retry with the active controller. The operation may or may not have been applied. */
export class NotControllerError extends Error {
  override readonly name = 'NotControllerError';
  readonly errorCode: number = ErrorCode.NOT_CONTROLLER;

  constructor(cause?: unknown) {
    super('This node is not the active controller.', { cause });
  }
}

/** A longer queue means that the controller is not making progress. */
export const PENDING_DECISIONS_MAX = 10_000;

interface CommitOptions<Response> {
  /** Compute the response without writing the records. */
  readonly validateOnly?: boolean;
  /** Called before the next decision runs. `lastOffset` is that of the last record, or null if there were none. */
  readonly whenCommitted?: (response: Response, lastOffset: number | null) => void;
}

export class DecisionQueue {
  private readonly log: MetadataLogWriter;
  private readonly onAppend: () => void;
  /** The most recently queued decision. */
  private last: Promise<unknown> = Promise.resolve();
  private term = 0;
  private isOpen = false;
  private pending = 0;

  /** `onAppend` is called for every committed batch. */
  constructor(log: MetadataLogWriter, onAppend: () => void) {
    this.log = log;
    this.onAppend = onAppend;
  }

  get isActive(): boolean {
    return this.isOpen;
  }

  /** Starts a new term. */
  open(): void {
    this.term++;
    this.isOpen = true;
  }

  close(): void {
    this.term++;
    this.isOpen = false;
  }

  /** Rejects with NotControllerError. After a partial decision, `decide` is called again with true. */
  commit<Response>(
    decide: (isContinued: boolean) => Decision<Response>,
    options: CommitOptions<Response> = {},
  ): Promise<Response> {
    if (!this.isOpen || this.pending >= PENDING_DECISIONS_MAX) return Promise.reject(new NotControllerError());
    const { term } = this;
    this.pending++;
    const done = this.last.then(() => this.run(term, decide, options)).finally(() => this.pending--);
    this.last = done.catch(() => {});
    return done;
  }

  private async run<Response>(
    term: number,
    decide: (isContinued: boolean) => Decision<Response>,
    { validateOnly = false, whenCommitted }: CommitOptions<Response>,
  ): Promise<Response> {
    let lastOffset: number | null = null;
    for (let isContinued = false; ; isContinued = true) {
      if (term !== this.term) throw new NotControllerError();
      const { records, response, isPartial } = decide(isContinued);
      if (!validateOnly && records.length > 0) lastOffset = await this.append(records);
      if (isPartial === true && !validateOnly) continue;
      whenCommitted?.(response, lastOffset);
      return response;
    }
  }

  private async append(records: readonly NewMetadataRecord[]): Promise<number> {
    try {
      const { lastOffset } = await this.log.append(records);
      this.onAppend();
      return lastOffset;
    } catch (error) {
      throw new NotControllerError(error);
    }
  }
}
