import { DEFAULT_LOG_CONFIG, type LogConfig } from '../log/log-config.ts';
import { LogDirectoryError } from '../log/log-directory.ts';
import { FilesError } from '../ports/files.ts';
import type { SimWorld } from '../ports/sim/world.ts';
import { InvariantError, Invariants } from './invariants.ts';
import { TestBroker } from './test-broker.ts';
import { TestController } from './test-controller.ts';

export const NODES = [1, 2, 3];

interface ReplicaClusterOptions {
  /** The replica assignments of topic `t`. */
  readonly assignments: readonly (readonly number[])[];
  readonly config: Partial<LogConfig>;
  /**
   * If true, a broker with a failed disk exits and is restarted until the disk is repaired. Otherwise it keeps running.
   */
  readonly endsWithDisk: boolean;
}

/**
 * Three partial brokers and a stub controller.
 *
 * Invariant: the code that advances time calls `check` after every event. The first violation ends the run.
 */
export class ReplicaCluster {
  readonly world: SimWorld;
  readonly controller: TestController;
  readonly invariants: Invariants;
  readonly brokers = new Map<number, TestBroker>();
  /** The injected faults, with their times. */
  readonly faults: string[] = [];
  /** The repair function of each failed disk. */
  readonly brokenDisks = new Map<number, () => void>();
  private readonly logConfig: LogConfig;
  private readonly endsWithDisk: boolean;
  private violation: Error | null = null;

  constructor(world: SimWorld, { assignments, config, endsWithDisk }: ReplicaClusterOptions) {
    this.world = world;
    this.controller = new TestController(world);
    this.logConfig = { ...DEFAULT_LOG_CONFIG, ...config };
    this.endsWithDisk = endsWithDisk;
    this.invariants = new Invariants(this.controller, assignments.length, this.logConfig.minInSyncReplicas);
    this.controller.onChange = () => this.guard(() => this.invariants.checkInSync());
  }

  /** Throws the first violation. */
  check(): void {
    this.guard(() => this.look());
    if (this.violation !== null) throw this.violation;
  }

  /** An exception in `action` ends the run, whichever process it runs in. */
  guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.violation ??= error as Error;
    }
  }

  /** Runs until `holds` is true. A timeout is an error unless `what` is null. */
  async until(holds: () => boolean, withinMs: number, what: string | null): Promise<void> {
    const untilTimeMs = this.world.timeMs + withinMs;
    let isReached = false;
    await this.world.run({
      untilTimeMs,
      until: () => {
        this.check();
        isReached = holds();
        return isReached;
      },
    });
    if (what !== null && !isReached)
      throw new InvariantError('liveness', `not within ${withinMs} ms: ${what}\n${this.describe()}`);
  }

  /** Inspects the logs with separate file descriptors. */
  look(): void {
    const limited = [...this.alive()].map(({ process }) => ({ process, handlesMax: process.handlesMax }));
    for (const { process } of limited) process.handlesMax = null;
    try {
      this.invariants.check(this.alive());
    } finally {
      for (const { process, handlesMax } of limited) process.handlesMax = handlesMax;
    }
  }

  private *alive(): Generator<TestBroker> {
    for (const broker of this.brokers.values()) if (broker.process.alive) yield broker;
  }

  start(nodeId: number): void {
    const process = this.world.process(`b${nodeId}`);
    const onDiskFailed = this.endsWithDisk ? (reason: string) => this.diskFailed(nodeId, reason) : undefined;
    process.spawn(async (ports) => {
      try {
        const broker = await TestBroker.start(process, nodeId, ports, this.controller, this.logConfig, onDiskFailed);
        this.brokers.set(nodeId, broker);
      } catch (error) {
        const isOfDisk = error instanceof FilesError || error instanceof LogDirectoryError;
        if (!isOfDisk || onDiskFailed === undefined) throw error;
        onDiskFailed(error.message);
      }
    });
  }

  /** The broker reports the failure in its next heartbeat and exits. It is restarted until its disk is repaired. */
  private diskFailed(nodeId: number, reason: string): void {
    const process = this.world.process(`b${nodeId}`);
    this.guard(() => {
      if (this.brokenDisks.has(nodeId)) return;
      throw new InvariantError('endsForItsDiskOnly', `broker ${nodeId} ended, and its disk was whole: ${reason}`);
    });
    this.note(`b${nodeId} ends: ${reason}`);
    const { life } = process;
    this.world.after(5, () => {
      if (process.life !== life || !life.alive) return;
      process.crash();
      this.controller.fence(nodeId);
      this.restartAfter(nodeId, 100);
    });
  }

  restartAfter(nodeId: number, durationMs: number): void {
    const process = this.world.process(`b${nodeId}`);
    this.world.after(durationMs, () => {
      if (process.alive) return;
      process.restart();
      this.start(nodeId);
    });
  }

  note(what: string): void {
    this.faults.push(`${this.world.timeMs.toFixed(0)}: ${what}`);
  }

  private describe(): string {
    const lines: string[] = [];
    for (const image of this.controller.partitions) {
      lines.push(
        `controller ${image.partition}: leader ${image.leader} epoch ${image.leaderEpoch}/${image.partitionEpoch} isr ${image.inSyncReplicas}`,
      );
    }
    for (const broker of this.brokers.values()) {
      lines.push(
        `broker ${broker.nodeId} alive ${broker.process.alive} fenced ${this.controller.isFenced(broker.nodeId)}`,
      );
      for (const each of broker.replicas.all()) lines.push(JSON.stringify(each.inspect()));
      lines.push(...broker.problems.slice(-5));
    }
    lines.push(...this.faults);
    return lines.join('\n');
  }
}
