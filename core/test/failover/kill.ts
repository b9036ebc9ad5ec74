import { median } from '../../support/statistics.ts';
/**
 * The record of one leader kill: the broker, its roles, and how long each of its partitions accepted no writes. Times
 * are milliseconds since the kill. A gap ends with the first acknowledgement that follows both the election and a
 * silence. Late acknowledgements from the dead leader, which a busy client may report with a delay, do not count.
 */
export interface Kill {
  readonly victim: number;
  /** The victim was the active controller too, so that another one had to be elected first. */
  readonly wasController: boolean;
  readonly partitionsLed: number;
  /** When the controller elected new leaders, according to its log; null: not found there. The rest of a gap is spent by the new leaders and the client. */
  readonly electedMs: number | null;
  /** For each partition, how long it had no acknowledgements. */
  readonly gapsMs: readonly number[];
  /** The log lines of all nodes since the kill. */
  readonly log: readonly LogLine[];
}

export interface LogLine {
  readonly atMs: number;
  readonly nodeId: number;
  readonly text: string;
}

const ELECTED = /^fencing broker (\d+): its session expired/;

export function electedMs(log: readonly LogLine[], victim: number): number | null {
  return log.find(({ text }) => Number(ELECTED.exec(text)?.[1] ?? -1) === victim)?.atMs ?? null;
}

/** Shorter pauses between acknowledgements do not count as silence. */
const SILENCE_MS = 100;

/** Watches the acknowledgements of the partitions that the victim led. */
export class GapWatch {
  private readonly killedMs: number;
  private readonly isElected: () => boolean;
  /** The last acknowledgement of each partition whose gap is still open. */
  private readonly waiting: Map<number, number>;
  readonly gapsMs: number[] = [];

  constructor(led: readonly number[], killedMs: number, isElected: () => boolean) {
    this.killedMs = killedMs;
    this.isElected = isElected;
    this.waiting = new Map(led.map((partition) => [partition, killedMs]));
  }

  get isOver(): boolean {
    return this.waiting.size === 0;
  }

  get waitingCount(): number {
    return this.waiting.size;
  }

  acked(partition: number, nowMs: number): void {
    const lastMs = this.waiting.get(partition);
    if (lastMs === undefined) return;
    this.waiting.set(partition, nowMs);
    if (nowMs - lastMs < SILENCE_MS || !this.isElected()) return;
    this.waiting.delete(partition);
    this.gapsMs.push(Math.round(nowMs - this.killedMs));
  }
}

interface GapSummary {
  readonly count: number;
  readonly medianMs: number;
  readonly worstMs: number;
  /** Longer than the goal. */
  readonly over: number;
}

export function summarize(gapsMs: readonly number[], goalMs: number): GapSummary {
  const sorted = gapsMs.toSorted((a, b) => a - b);
  return {
    count: sorted.length,
    medianMs: sorted.length === 0 ? 0 : median(sorted),
    worstMs: sorted.at(-1) ?? 0,
    over: sorted.filter((gap) => gap > goalMs).length,
  };
}

export function gapsOf(kills: readonly Kill[], isOfController?: boolean): number[] {
  return kills
    .filter(({ wasController }) => isOfController === undefined || wasController === isOfController)
    .flatMap(({ gapsMs }) => gapsMs);
}
