import type { SimRandom } from '../ports/sim/random.ts';
import type { SimWorld } from '../ports/sim/world.ts';
import { NODES, type ReplicaCluster } from './replica-cluster.ts';
import type { TestController } from './test-controller.ts';

/**
 * No kind of plan may lose an acknowledged record.
 *
 * - `crash`: processes crash and links are cut.
 * - `flushed`: machines also lose power, and every record is fsynced (flush.messages=1).
 * - `power`: nothing is fsynced in time. A machine loses power only while others are in the ISR, and the controller
 *   learns of it first.
 */
export type PlanKind = 'crash' | 'flushed' | 'power';

/** The duration of the fault phase. */
export const FAULTS_MS = 2000;

/**
 * The faults of a plan, derived from its seed: crashes, isolation, pauses, leader changes, full or failed disks, and
 * file descriptor exhaustion.
 */
export class PlanFaults {
  isHealing = false;
  private readonly cluster: ReplicaCluster;
  private readonly world: SimWorld;
  private readonly random: SimRandom;
  private readonly controller: TestController;
  private readonly kind: PlanKind;

  constructor(cluster: ReplicaCluster, random: SimRandom, kind: PlanKind) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.random = random;
    this.controller = cluster.controller;
    this.kind = kind;
  }

  schedule(): void {
    const count = 3 + this.random.integer(8);
    for (let i = 0; i < count; i++) {
      this.world.after(100 + this.random.integer(FAULTS_MS - 300), () => this.next());
    }
  }

  private next(): void {
    const { random, world } = this;
    const nodeId = NODES[random.integer(NODES.length)]!;
    const other = NODES[random.integer(NODES.length)]!;
    const durationMs = 20 + random.integer(random.integer(2) === 0 ? 200 : 1500);
    const name = `b${nodeId}`;
    switch (random.integer(10)) {
      case 0:
        return this.crash(nodeId, durationMs);
      case 1:
        this.cluster.note(`isolate ${name} for ${durationMs}`);
        world.network.isolate(name);
        this.controllerCut(nodeId, durationMs);
        world.after(durationMs, () => {
          for (const each of [...NODES.map((id) => `b${id}`), 'client'])
            if (each !== name) world.network.heal(name, each);
        });
        return;
      case 2:
        if (other === nodeId) return;
        this.cluster.note(`cut ${name} from b${other} for ${durationMs}`);
        world.network.cut(name, `b${other}`);
        world.after(durationMs, () => world.network.heal(name, `b${other}`));
        return;
      case 3:
        this.cluster.note(`cut ${name} from the controller for ${durationMs}`);
        return this.controllerCut(nodeId, durationMs);
      case 4:
        return this.moveLeader(random.integer(this.controller.partitions.length));
      case 5: {
        const process = world.process(name);
        if (!process.alive || process.paused) return;
        this.cluster.note(`pause ${name} for ${durationMs}`);
        process.pause();
        const { life } = process;
        this.endSession(nodeId, 250);
        world.after(durationMs, () => {
          if (process.life !== life || !life.alive) return;
          process.resume();
          process.spawn(() => this.cluster.brokers.get(nodeId)?.rejoin());
        });
        return;
      }
      case 6:
        return this.failDisk(nodeId, durationMs);
      case 7:
        return this.takeHandles(nodeId, durationMs);
      case 8:
        return this.deleteRecords(random.integer(this.controller.partitions.length));
      default:
        return this.kind === 'crash' ? this.crash(nodeId, durationMs) : this.powerCut(nodeId, durationMs);
    }
  }

  private moveLeader(partition: number): void {
    this.cluster.note(`move the leader of ${partition}`);
    this.controller.moveLeader(partition);
  }

  private deleteRecords(partition: number): void {
    const broker = this.cluster.brokers.get(this.controller.partitions[partition]!.leader);
    if (broker === undefined || !broker.process.alive || broker.process.paused) return;
    this.cluster.note(`delete records of ${partition}`);
    broker.process.spawn(() => {
      broker.replicas.partition('t', partition)?.deleteRecords(-1);
      // Deletes the segments below the log start offset, so that a lagging follower finds a gap.
      if (this.random.integer(2) === 0) broker.logManager.applyRetention();
    });
  }

  /** Makes the disk full or failed for a while. */
  private failDisk(nodeId: number, durationMs: number): void {
    if (this.cluster.brokenDisks.has(nodeId)) return;
    const code = (['ENOSPC', 'EIO'] as const)[this.random.integer(2)]!;
    this.cluster.note(`the disk of b${nodeId} fails for ${durationMs}: ${code}`);
    const mend = this.world.process(`b${nodeId}`).disk.fail('/', code);
    this.cluster.brokenDisks.set(nodeId, mend);
    this.world.after(durationMs, () => this.mendDisk(nodeId, mend));
  }

  private mendDisk(nodeId: number, mend: () => void): void {
    mend();
    if (this.cluster.brokenDisks.get(nodeId) === mend) this.cluster.brokenDisks.delete(nodeId);
  }

  /** Leaves the broker few or no file descriptors. */
  private takeHandles(nodeId: number, durationMs: number): void {
    const process = this.world.process(`b${nodeId}`);
    const left = this.random.integer(2) === 0 ? 0 : this.random.integer(12);
    this.cluster.note(`b${nodeId} has ${left} handles for ${durationMs}`);
    process.handlesMax = left;
    this.world.after(durationMs, () => {
      process.handlesMax = null;
    });
  }

  /** kill −9. */
  private crash(nodeId: number, durationMs: number): void {
    const process = this.world.process(`b${nodeId}`);
    if (!process.alive || !this.cluster.brokers.has(nodeId)) return;
    this.cluster.note(`crash b${nodeId} for ${durationMs}`);
    process.crash();
    this.endSession(nodeId, 250);
    this.cluster.restartAfter(nodeId, durationMs);
  }

  private powerCut(nodeId: number, durationMs: number): void {
    const process = this.world.process(`b${nodeId}`);
    if (!process.alive || !this.cluster.brokers.has(nodeId)) return;
    if (this.kind === 'power') {
      // The last replica in the ISR must not lose unflushed data, because no other replica has it.
      const isLast = this.controller.partitions.some(
        ({ inSyncReplicas }) => inSyncReplicas.length === 1 && inSyncReplicas[0] === nodeId,
      );
      if (isLast) return;
    }
    this.cluster.note(`power of b${nodeId} fails for ${durationMs}`);
    this.cluster.invariants.powerFailed(nodeId);
    this.world.powerCut([`b${nodeId}`]);
    if (this.kind === 'power') this.controller.fence(nodeId);
    else this.endSession(nodeId, 250);
    this.cluster.restartAfter(nodeId, durationMs);
  }

  /** The broker's heartbeats stop for a while, and the controller fences it. */
  private endSession(nodeId: number, afterMs: number): void {
    const epoch = this.controller.epochOf(nodeId);
    const process = this.world.process(`b${nodeId}`);
    const { life } = process;
    this.world.after(afterMs, () => {
      const isBack = process.life === life && life.alive && !process.paused;
      if (this.controller.epochOf(nodeId) === epoch && !isBack) this.controller.fence(nodeId);
    });
  }

  private controllerCut(nodeId: number, durationMs: number): void {
    this.controller.cut(nodeId);
    const epoch = this.controller.epochOf(nodeId);
    if (durationMs > 250) {
      this.world.after(250, () => {
        if (this.controller.epochOf(nodeId) === epoch && !this.isHealing) this.controller.fence(nodeId);
      });
    }
    this.world.after(durationMs, () => this.reconnect(nodeId));
  }

  private reconnect(nodeId: number): void {
    this.controller.heal(nodeId);
    const process = this.world.process(`b${nodeId}`);
    if (process.alive && !process.paused) process.spawn(() => this.cluster.brokers.get(nodeId)?.rejoin());
  }

  heal(): void {
    this.isHealing = true;
    this.world.network.healAll();
    for (const nodeId of NODES) {
      const process = this.world.process(`b${nodeId}`);
      process.handlesMax = null;
      const mend = this.cluster.brokenDisks.get(nodeId);
      if (mend !== undefined) this.mendDisk(nodeId, mend);
      process.resume();
      if (!process.alive) {
        process.restart();
        this.cluster.start(nodeId);
      }
      this.reconnect(nodeId);
      // The next heartbeat of a live broker whose session has expired.
      this.world.after(1000, () => this.reconnect(nodeId));
    }
  }
}
