/**
 * This node stopped leading before the records were committed. Another leader may still commit them: the outcome is
 * unknown.
 */
export class NotLeaderError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'NotLeaderError';
  }
}

interface Append {
  readonly lastOffset: number;
  resolve(result: { readonly lastOffset: number }): void;
  reject(error: Error): void;
}

interface Waiter {
  readonly offset: number;
  resolve(): void;
  reject(error: Error): void;
}

/**
 * Tracks callers that wait for an append or an offset to be applied.
 *
 * Invariant: an append is settled exactly once, as applied or as unknown.
 */
export class PendingAppends {
  private appends: Append[] = [];
  private waiters: Waiter[] = [];

  get count(): number {
    return this.appends.length;
  }

  append(lastOffset: number): Promise<{ readonly lastOffset: number }> {
    return new Promise((resolve, reject) => {
      this.appends.push({ lastOffset, resolve, reject });
    });
  }

  /** Resolves when everything below `offset` is applied. */
  whenApplied(offset: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiters.push({ offset, resolve, reject });
    });
  }

  /** Called when everything below `offset` is applied. */
  applied(offset: number): void {
    while (this.appends.length > 0 && this.appends[0]!.lastOffset < offset) {
      const { lastOffset, resolve } = this.appends.shift()!;
      resolve({ lastOffset });
    }
    if (this.waiters.length === 0) return;
    const done = this.waiters.filter((waiter) => waiter.offset <= offset);
    if (done.length === 0) return;
    this.waiters = this.waiters.filter((waiter) => waiter.offset > offset);
    for (const waiter of done) waiter.resolve();
  }

  leadershipEnded(): void {
    const lost = this.appends;
    this.appends = [];
    for (const { reject } of lost)
      reject(new NotLeaderError('this node is no longer the leader of the metadata quorum'));
  }

  closed(reason: string): void {
    this.leadershipEnded();
    const waiters = this.waiters;
    this.waiters = [];
    for (const { reject } of waiters) reject(new Error(reason));
  }
}
