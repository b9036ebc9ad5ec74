/**
 * A greedy search for an assignment that relieves the brokers above a goal. It may miss one that exists.
 *
 * Invariants: a partition keeps its replication factor, has at most one replica per broker, and spans no fewer racks.
 * A disk has space for its new replicas before any of its old ones is deleted. One that is over its limit gets none.
 */
import { murmur2 } from '@mqlab/core/client/murmur2.ts';
import { maxBy, sum } from '@mqlab/core/support/lists.ts';
import type { Question } from '../question.ts';
import { type BrokerLoad, BrokerLoads, type BrokerUsage, type DiskLoad, pressureOf } from './broker-loads.ts';
import {
  ledBy,
  type PartitionLoad,
  type PlacedPartition,
  type Placement,
  partitionLoads,
  type Replica,
} from './placement.ts';

export interface Move {
  readonly partition: PlacedPartition;
  readonly replicas: readonly Replica[];
}

interface Assignment {
  readonly load: PartitionLoad;
  readonly initial: readonly Replica[];
  replicas: readonly Replica[];
}

const PASSES_MAX = 20;
const TRIALS_MAX = 200_000;
/** The least loaded brokers that are tried for each replica. */
const TARGETS_TRIED = 3;
/** How full a disk may become while it has both its old and its new replicas. */
const FILL_DURING_MOVE = 0.9;
/** A step must remove this share of a broker's excess, divided by its replicas. */
const GAIN_MIN = 0.01;

export class Reassignment {
  readonly #loads: BrokerLoads;
  readonly #assignments: Assignment[];
  /** Today's logs plus the incoming ones. */
  readonly #occupied = new Map<DiskLoad, number>();
  readonly #usages = new Map<number, BrokerUsage[]>();
  readonly #overfull = new Set<DiskLoad>();
  readonly #goal: number;
  readonly #attempt: number;
  #trials = 0;

  /**
   * Starts from a preferred leader election. All brokers must be up.
   *
   * @param goal The pressure up to which a broker is left alone.
   * @param attempt The first tries the largest replicas first. Each later one has another order.
   */
  constructor(question: Question, placement: Placement, goal: number, attempt = 0) {
    this.#attempt = attempt;
    this.#goal = goal;
    this.#loads = new BrokerLoads(question, placement);
    this.#assignments = partitionLoads(question, placement).map((load) => {
      const { replicas, isr, leader } = load.partition;
      const initial = isr.includes(replicas[0]!.broker) ? replicas : ledBy(load.partition, leader);
      this.#loads.add(load, initial);
      return { load, initial, replicas: initial };
    });
    for (const { id, disks } of this.#loads.byId.values()) {
      this.#usages.set(id, this.#loads.usagesOf(id));
      for (const disk of disks) {
        this.#occupied.set(disk, disk.logBytes);
        if (disk.logBytes > disk.bytes * question.diskFill) this.#overfull.add(disk);
      }
    }
  }

  /** Whether the search stopped early, so that a better assignment is likely. */
  get isExhausted(): boolean {
    return this.#trials >= TRIALS_MAX;
  }

  result(): { readonly moves: Move[]; readonly after: BrokerUsage } {
    const moves = this.#assignments
      .filter(({ initial, replicas }) => replicas.some((each, at) => each !== initial[at]))
      .map(({ load, replicas }) => ({ partition: load.partition, replicas }));
    return { moves, after: maxBy(this.#loads.usages(), pressureOf) };
  }

  /** @param mayCopy Without it, only the order of each partition's replicas changes. */
  improve(mayCopy: boolean): this {
    this.#trials = 0;
    const excessOf = (id: number): number => this.#excess(this.#usages.get(id)!);
    for (let pass = 0; pass < PASSES_MAX; pass++) {
      const over = [...this.#usages.keys()].filter((id) => excessOf(id) > 0).sort((a, b) => excessOf(b) - excessOf(a));
      if (sum(over, (id) => this.#relieve(id, mayCopy)) === 0) break;
    }
    return this;
  }

  #excess(usages: readonly BrokerUsage[]): number {
    return sum(usages, (each) => Math.max(0, pressureOf(each) - this.#goal) ** 2);
  }

  /** Returns the number of steps that it took. */
  #relieve(id: number, mayCopy: boolean): number {
    const { name } = maxBy(this.#usages.get(id)!, pressureOf);
    if (this.isExhausted || (!mayCopy && (name === 'disk-size' || name === 'partitions'))) return 0;
    const benefit = ({ load }: Assignment): number =>
      name === 'disk-size' ? load.bytes : name === 'partitions' ? -load.bytes : load.ingress + load.reads;
    const own = this.#assignments.filter(({ replicas }) => replicas.some(({ broker }) => broker === id));
    let steps = 0;
    const rankOf = (each: Assignment, at: number): number =>
      this.#attempt === 0 ? benefit(each) : murmur2(new TextEncoder().encode([this.#attempt, id, at].join()));
    for (const { each } of own.map((each, at) => ({ each, rank: rankOf(each, at) })).sort((a, b) => b.rank - a.rank)) {
      const excess = this.#excess(this.#usages.get(id)!);
      if (excess === 0 || this.isExhausted) break;
      const at = each.replicas.findIndex(({ broker }) => broker === id);
      const gainMin = (excess * GAIN_MIN) / own.length;
      const isReordered = name !== 'disk-size' && this.#takeBest(each, this.#reorderings(each, at), gainMin);
      if (isReordered || (mayCopy && this.#takeBest(each, this.#relocations(each, at, name), gainMin))) steps++;
    }
    return steps;
  }

  /** A replica that is out of sync cannot become the leader. */
  #reorderings({ replicas, initial, load }: Assignment, at: number): Replica[][] {
    return replicas
      .flatMap((other, to) => (to === at ? [] : [replicas.with(at, other).with(to, replicas[at]!)]))
      .filter(([leader]) => !initial.includes(leader!) || load.partition.isr.includes(leader!.broker));
  }

  #relocations({ replicas, initial, load }: Assignment, at: number, resource: BrokerUsage['name']): Replica[][] {
    const holders = replicas.map(({ broker }) => this.#loads.byId.get(broker)!);
    const source = holders[at]!;
    const inRackOf = ({ rack }: BrokerLoad): number => sum(holders, (each) => Number(each.rack === rack));
    const placesOn = ({ id, disks }: BrokerLoad): Replica[] => {
      const former = initial.find(({ broker }) => broker === id);
      if (former !== undefined && id !== source.id) return [former];
      const open = disks.filter(
        (each) =>
          !each.isCordoned &&
          !this.#overfull.has(each) &&
          this.#occupied.get(each)! + load.partition.logBytes <= each.bytes * FILL_DURING_MOVE,
      );
      if (open.length === 0) return [];
      const { path } = maxBy(open, (each) => -(each.plannedBytes + load.bytes) / each.bytes);
      return [former?.directory === path ? former : { broker: id, directory: path }];
    };
    const levelOf = ({ id }: BrokerLoad): number => {
      const usages = this.#usages.get(id)!;
      return (
        Math.min(...usages.filter(({ name }) => name === resource).map(pressureOf)) + Math.sqrt(this.#excess(usages))
      );
    };
    const others = [...this.#loads.byId.values()]
      .filter((each) => !holders.includes(each) && (each.rack === source.rack || inRackOf(each) < inRackOf(source)))
      .flatMap((each) => placesOn(each).map((replica) => ({ replica, level: levelOf(each) })))
      .sort((a, b) => a.level - b.level)
      .slice(0, TARGETS_TRIED)
      .map(({ replica }) => replica);
    return [...(source.disks.length > 1 ? placesOn(source) : []), ...others].map((each) => replicas.with(at, each));
  }

  #takeBest(assignment: Assignment, candidates: readonly Replica[][], gainMin: number): boolean {
    const { load, replicas, initial } = assignment;
    const affectedBy = (next: readonly Replica[]): number[] => [
      ...new Set([...replicas, ...next].map(({ broker }) => broker)),
    ];
    let [best, bestGain] = [replicas, gainMin];
    this.#loads.add(load, replicas, -1);
    for (const next of candidates) {
      this.#trials++;
      this.#loads.add(load, next);
      const gain = sum(
        affectedBy(next),
        (id) => this.#excess(this.#usages.get(id)!) - this.#excess(this.#loads.usagesOf(id)),
      );
      this.#loads.add(load, next, -1);
      if (gain > bestGain) [best, bestGain] = [next, gain];
    }
    this.#loads.add(load, best);
    if (best === replicas) return false;
    const reserve = (all: readonly Replica[], bytes: number): void => {
      for (const disk of all.filter((each) => !initial.includes(each)).map((each) => this.#loads.diskOf(each)!))
        this.#occupied.set(disk, this.#occupied.get(disk)! + bytes);
    };
    reserve(replicas, -load.partition.logBytes);
    reserve(best, load.partition.logBytes);
    for (const id of affectedBy(best)) this.#usages.set(id, this.#loads.usagesOf(id));
    assignment.replicas = best;
    return true;
  }
}
