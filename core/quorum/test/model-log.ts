import type { OffsetAndEpoch, RaftLog } from '../raft-log.ts';
import type { VotersEntry } from '../voter-history.ts';
import { dynamicVoter, VoterSet } from '../voters.ts';

/** The directory ids of voters, by node id. */
type VoterKeys = Readonly<Record<number, string>>;

const sets = new Map<string, VoterSet>();

/** The same keys give the same object, as the same record does in a real log. */
export function voterSetOf(keys: VoterKeys): VoterSet {
  const text = JSON.stringify(keys);
  if (!sets.has(text))
    sets.set(
      text,
      new VoterSet(Object.entries(keys).map(([id, directory]) => dynamicVoter(Number(id), directory, []))),
    );
  return sets.get(text)!;
}

export function keysOf({ all }: VoterSet): VoterKeys {
  return Object.fromEntries(all.map(({ nodeId, directoryId }) => [nodeId, directoryId!]));
}

export interface Entry {
  readonly epoch: number;
  readonly id: number;
  readonly voters?: VoterKeys;
}

/** A log in memory, which forgets what was not flushed when its node crashes. */
export class ModelLog implements RaftLog {
  entries: Entry[] = [];
  flushedOffset = 0;
  readonly startOffset = 0;
  readonly latestSnapshot = null;
  readonly oldestSnapshot = null;

  initialVoters: VoterKeys | null = null;

  get latestVoters(): VotersEntry | null {
    const { entries, initialVoters } = this;
    const offset = entries.findLastIndex(({ voters }) => voters !== undefined);
    if (offset < 0) return initialVoters && { offset, voters: voterSetOf(initialVoters), previous: null };
    const previous = entries.findLast(({ voters }, at) => at < offset && voters !== undefined)?.voters ?? initialVoters;
    return { offset, voters: voterSetOf(entries[offset]!.voters!), previous: previous && voterSetOf(previous) };
  }

  get endOffset(): number {
    return this.entries.length;
  }

  get isSettled(): boolean {
    return this.flushedOffset >= this.entries.length;
  }

  get lastEpoch(): number {
    return this.entries.at(-1)?.epoch ?? 0;
  }

  endOffsetFor(epoch: number): OffsetAndEpoch {
    const offset = this.entries.findLastIndex((entry) => entry.epoch <= epoch) + 1;
    return { offset, epoch: this.entries[offset - 1]?.epoch ?? 0 };
  }

  truncateTo(offset: number): void {
    this.entries.length = offset;
    this.flushedOffset = Math.min(this.flushedOffset, offset);
  }
}
