/** The plans to which a warning points: with other disks, larger batches or more replicas. */
import { MEASURED_CORES } from '../cpu/limit/limit-model.ts';
import { violationsOf } from '../providers/limits.ts';
import { providerOfHardware } from '../providers/providers.ts';
import type { Alternative } from './alternatives.ts';
import { type Usage, usageOf } from './constraints.ts';
import { demandOf, minIsrOf } from './demand.ts';
import { optimize, type SearchSpace } from './optimize.ts';
import type { Hardware, Question } from './question.ts';
import { type ClusterPlan, sizeCluster } from './size-cluster.ts';
import { replicasForWrites, stopsWrites, writeStopNote } from './write-stop.ts';

export interface Proposal {
  readonly question: Question;
  readonly brokers: number;
  /** Null if the machine has no price, or the cluster is not sold. */
  readonly dollarsPerMonth: number | null;
}

/**
 * Plans a changed question in the same way as the original one. Returns null if no cluster carries it.
 *
 * @param space What the optimizer may choose from, or null to keep the hardware.
 */
export function proposalFor(question: Question, space: SearchSpace | null): Proposal | null {
  if (space !== null) {
    const [best] = optimize(question, space);
    if (best === undefined) return null;
    const { hardware, brokers, dollarsPerMonth } = best;
    return { question: { ...question, hardware }, brokers, dollarsPerMonth };
  }
  try {
    const { brokers, cost } = sizeCluster(question, 1);
    const isSold = violationsOf(question, brokers).every(({ isQuota }) => isQuota);
    return { question, brokers, dollarsPerMonth: isSold ? cost.total : null };
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Plans that differ by less than this share cost practically the same. */
export const SAME_COST = 0.01;

type Baseline = Pick<Proposal, 'brokers' | 'dollarsPerMonth'>;

function ifCheaper(proposal: Proposal | null, than: Baseline): Proposal | null {
  if (proposal === null) return null;
  if (proposal.dollarsPerMonth === null || than.dollarsPerMonth === null)
    return proposal.brokers < than.brokers ? proposal : null;
  return proposal.dollarsPerMonth < than.dollarsPerMonth * (1 - SAME_COST) ? proposal : null;
}

/** What AWS recommends to producers when small batches keep the brokers busy. */
export const LARGE_BATCHES = { batchBytes: 131_072, lingerMs: 25 } as const;

/** Returns null unless larger batches give a cheaper plan. */
export function withLargeBatches(question: Question, space: SearchSpace | null, than: Baseline): Proposal | null {
  const topics = question.topics.map((each) => ({
    ...each,
    batchBytes: Math.max(each.batchBytes ?? 0, LARGE_BATCHES.batchBytes),
    lingerMs: Math.max(each.lingerMs ?? 0, LARGE_BATCHES.lingerMs),
  }));
  return ifCheaper(proposalFor({ ...question, topics }, space), than);
}

/** Returns the lower bound for an estimate of CPU time that is too high, or null if CPU does not raise the cost. */
export function withoutCpuLimit(question: Question, space: SearchSpace | null, than: Baseline): Proposal | null {
  const unlimited = (type: Hardware): Hardware => ({ ...type, cores: Infinity });
  const types = space?.types.map(unlimited) ?? [];
  const found = proposalFor({ ...question, hardware: unlimited(question.hardware) }, space && { ...space, types });
  if (found === null) return null;
  const type = space?.types.find(({ name }) => name === found.question.hardware.name);
  const hardware = type === undefined ? question.hardware : { ...found.question.hardware, cores: type.cores };
  return ifCheaper({ ...found, question: { ...question, hardware } }, than);
}

/** Returns the CPU usage if a change, such as TLS or keys, takes it from within its limit to beyond it. */
export function cpuOverloadWith(changed: Question, { brokers, constraints }: ClusterPlan): Usage | null {
  if (!constraints.find(({ name }) => name === 'cpu')!.holds) return null;
  const usage = usageOf('cpu', changed, demandOf(changed), brokers);
  return usage.holds ? null : usage;
}

/** Returns null if the tolerated failure does not stop writes. */
export function withEnoughReplicas(question: Question, space: SearchSpace | null): Proposal | null {
  if (writeStopNote(question) === null) return null;
  const topics = question.topics.map((each) =>
    stopsWrites(question, each) ? { ...each, replicas: replicasForWrites(question, minIsrOf(each)) } : each,
  );
  return proposalFor({ ...question, topics }, space);
}

/**
 * Returns the same instance type with a larger or faster volume, if that costs less than more brokers with this one.
 *
 * @param brokers The brokers that exist. They are kept if a volume can make up for the rest.
 */
export function withOtherDisks(question: Question, than: Baseline, brokers?: number): Proposal | null {
  const { hardware } = question;
  if (hardware.hasLocalDisk || !providerOfHardware(hardware)?.volume) return null;
  const kept = brokers === undefined ? [] : [{ brokers, diskBytes: hardware.diskBytes }, { brokers }];
  for (const fixed of [...kept, {}]) {
    const proposal = ifCheaper(proposalFor(question, { types: [hardware], ...fixed }), than);
    if (proposal !== null && proposal.brokers < than.brokers) return proposal;
  }
  return null;
}

/** With fewer brokers, one failure takes away more than a sixth of the cluster. */
const FEW_BROKERS = 6;
const SHORTER_REBUILD = 0.8;

/** Returns a plan of practically the same cost in which the failure of a broker matters less, or null. */
export function saferThan(plan: ClusterPlan, alternatives: readonly Alternative[]): Alternative | null {
  const rebuild = ({ rebuild }: ClusterPlan): number => (rebuild === null ? 0 : (rebuild.seconds ?? Number.MAX_VALUE));
  const isSafer = (other: ClusterPlan): boolean =>
    (plan.brokers < FEW_BROKERS && other.brokers > plan.brokers) ||
    (other.brokers >= plan.brokers && rebuild(other) < rebuild(plan) * SHORTER_REBUILD);
  const [safest] = alternatives
    .filter((each) => each.changes.length === 0 && each.plan.cost.total! <= plan.cost.total! * (1 + SAME_COST))
    .filter((each) => isSafer(each.plan))
    .sort((a, b) => rebuild(a.plan) - rebuild(b.plan));
  return safest ?? null;
}

/** How far beyond the cores of the user's measurement the CPU estimate may decide an order alone. */
const CALIBRATED_FACTOR_MAX = 4;

interface Extrapolation {
  /** The cores that the peak needs, to two digits. */
  readonly cores: number;
  /** The cores that the measured load needed. */
  readonly measured: number;
  readonly factor: number;
  readonly isValidated: boolean;
}

export function extrapolationOf({ constants: { calibration } }: Question, { demand }: ClusterPlan): Extrapolation {
  const [cores, measured] = [demand.peak.cores, Math.max(calibration?.cores ?? 0, MEASURED_CORES)];
  const isValidated = cores <= Math.max(MEASURED_CORES, (calibration?.cores ?? 0) * CALIBRATED_FACTOR_MAX);
  const rounded = (value: number): number => Number(value.toPrecision(2));
  return { cores: rounded(cores), measured: rounded(measured), factor: rounded(cores / measured), isValidated };
}
