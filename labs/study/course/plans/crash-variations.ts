/**
 * Crashes a node between each two changes to its disk, and again in the recovery from that. The idea is CrashMonkey's
 * (Mohan et al., OSDI 2018): short workloads find most crash bugs, if the crash points are enumerated.
 */
import { SINCE } from '../host/stages.ts';
import { type Crash, LAST_STEPS, NODES, type NodeName, type Script, type Step } from './plan.ts';
import { Budget, type Candidate, type Selection } from './selection.ts';
import { commit, crash, JOIN, KILL, POWER, produce, READ, REJOIN, RETRY } from './steps.ts';
import { type Baseline, baselineOf, type DiskMoment, inLanes, type Moment, type Run } from './trial.ts';

interface Variation extends Candidate {
  readonly base: Script;
  readonly moment: DiskMoment;
  readonly crash: Crash;
  /** The first requests after the restart. A program may recover lazily, in any of them. */
  readonly first: readonly Step[];
  /** Identifies those requests. */
  readonly order: number;
}

interface Sequel extends Pick<Variation, 'first' | 'order'> {
  readonly leader?: NodeName;
}

const TEARS: readonly Crash[] = (
  [
    ['cut', 0, 50, 100],
    ['zeros', 0, 70],
    ['noise', 0, 70],
    ['hole', 20],
    ['flip-record', 0, 100],
    ['flip-header', 0, 30, 60, 100],
  ] as const
).flatMap(([power, ...percents]) => percents.map((percent) => ({ power, percent })));

/** Of the plans, for a second crash. */
const SECOND_SHARE = 0.25;

export async function varyCrashes(
  run: Run,
  stage: number,
  bases: readonly Baseline[],
  selection: Selection,
  plans: number,
): Promise<void> {
  const firsts = bases.flatMap((base, at) =>
    variationsOf(stage, base, String(at), TEARS).map((each) => ({ ...each, hazard: hazardOf(stage, base, each) })),
  );
  const seconds: Variation[] = [];
  let budget = new Budget(plans * (1 - SECOND_SHARE));
  await inLanes(selection.of(firsts, budget), async (variation) => {
    const { step, crashes, node } = variation.moment;
    const crashed = await baselineOf(run, scriptOf(stage, variation), step, step + 1 + variation.first.length);
    budget.spend(crashed);
    const moments = crashed.moments.filter(
      (each) => each.node === node && (each.step > step || each.crashes > crashes),
    );
    seconds.push(...variationsOf(stage, { ...crashed, moments }, severityOf(variation.crash), [{ power: 'cut' }]));
  });
  budget = new Budget(plans * SECOND_SHARE);
  await inLanes(selection.of(seconds, budget), async (variation) =>
    budget.spend(await run({ script: scriptOf(stage, variation) })),
  );
}

/** The script up to that moment, at which it has this crash. */
export function interrupted(script: Script, { step, crashes, node, later }: Moment, how: Crash): Script {
  const steps = [...script.steps, ...LAST_STEPS].slice(0, step + 1);
  const last = steps[step]!;
  const added: Crash = { ...how, at: 'change', later, nodes: [node] };
  return {
    ...script,
    steps: steps.with(step, { ...last, crashes: [...(last.crashes ?? []).slice(0, crashes), added] }),
  };
}

function variationsOf(stage: number, base: Baseline, origin: string, tears: readonly Crash[]): Variation[] {
  const { script, moments } = base;
  return moments.flatMap((moment) => {
    const { node, place, unflushedFiles, durable, unflushed } = moment;
    const sequels = sequelsOf(stage, script, moment);
    return crashesAt(stage, moment, tears).flatMap((how) => {
      const [severity, damage] = [severityOf(how), JSON.stringify(how)];
      const left = severity === 'lost' || unflushedFiles.length === 0 ? '' : unflushed + damage;
      return sequels.map(({ leader, first, order }) => ({
        base: script,
        moment,
        crash: { ...how, leader },
        first,
        order,
        state: `${script.retention} ${durable} ${left} ${severity === 'kill' && order} ${stage >= SINCE.replication && (leader ?? origin)}`,
        traits: [
          `${place} ${leader === node}`,
          `${place} ${unflushedFiles} ${severity}`,
          `${place} ${origin} ${moment.step}`,
          `${unflushedFiles} ${severity} ${order}`,
          `${unflushedFiles} ${stage < SINCE.replication ? damage : leader === node}`,
        ],
      }));
    });
  });
}

/** The crashes that replies and elections make dangerous, which must not depend on the seed. */
function hazardOf(stage: number, { script, moments }: Baseline, variation: Variation): string | undefined {
  const { moment, first, order } = variation;
  const { power, leader: next } = variation.crash;
  const { step, node, leader, place, eligible, isDiscarding, unflushedFiles } = moment;
  // What a kill leaves unflushed, any request can promise.
  if (stage < SINCE.replication)
    return power === undefined ? `${unflushedFiles} ${script.steps[step]!.do} ${order}` : undefined;
  if (!eligible.includes(node) || (power !== undefined && power !== 'lost')) return undefined;
  if (stage >= SINCE.epochs && isDiscarding)
    return next === node ? `truncation ${place} ${script.retention} ${power}` : undefined;
  if (unflushedFiles.length === 0 || script.retention !== undefined) return undefined;
  if (power === undefined)
    return next === leader && first.includes(RETRY) ? `kill ${unflushedFiles} ${node === leader}` : undefined;
  // A leader loses a batch that its followers have copied, or that its metadata describes.
  const lastWrite = moments.findLast(
    (each) => each.step === step && each.node === node && each.unflushedFiles.length > 0,
  );
  if (node !== leader || moment !== lastWrite) return undefined;
  if (next === node) return `tail ${order}`;
  return next === undefined && node !== NODES[0] ? `tail ${moment.durable}` : undefined;
}

/** In a cluster, the node leads afterward, or follows, or the scenario continues as it was. */
function sequelsOf(stage: number, { steps }: Script, { step, node, leader, eligible }: DiskMoment): Sequel[] {
  const firsts = firstRequests(stage, steps[step]!).map((first, order) => ({ first, order }));
  if (stage < SINCE.replication) return firsts;
  const other = leader === node ? eligible.find((each) => each !== node) : leader;
  const leaders = eligible.filter((each) => each === node || each === other);
  return [
    ...leaders.flatMap((leader) => firsts.map((each) => ({ ...each, leader }))),
    { first: steps.slice(step + 1), order: firsts.length },
  ];
}

function severityOf({ power, spared }: Crash): string {
  return `${power === undefined ? 'kill' : power === 'lost' ? power : 'torn'}${spared ?? ''}`;
}

function crashesAt(stage: number, { unflushedFiles: { length } }: DiskMoment, tears: readonly Crash[]): Crash[] {
  if (stage < SINCE.fsync) return [{}];
  if (length === 0) return [{ power: 'lost' }];
  // Each proper subset of the first three files.
  const subsets = Array.from({ length: 2 ** Math.min(length, 3) - 2 }, (_, at) => at + 1);
  return [{}, { power: 'lost' }, ...tears, ...subsets.map((spared) => ({ power: 'lost', spared }) as const)];
}

function firstRequests(stage: number, step: Step): Step[][] {
  if (step.do === 'join' || step.do === 'commit') {
    const write = commit(3, { partition: 1 });
    return [[READ], [JOIN], [write], [{ ...step, crashes: undefined }]];
  }
  const write = produce({ partitions: step.do === 'produce' ? step.partitions : undefined });
  const orders = [[READ, write], [write], ...(stage >= SINCE.idempotence ? [[RETRY, READ]] : [])];
  return stage < SINCE.replication ? orders : orders.map((order) => [...REJOIN, ...order]);
}

/**
 * A restart follows the first write, before more writes can repair the remains of the crash. From stage 5, the
 * interrupted step then runs again, because a roll or a compaction can find the files of its first attempt.
 */
function scriptOf(stage: number, { base, moment, crash: how, first }: Variation): Script {
  const { steps, ...settings } = interrupted(base, moment, how);
  const { node } = moment;
  const then = (...last: Step[]): Script => ({ ...settings, brief: true, steps: [...steps, ...first, ...last] });
  if (stage >= SINCE.replication) return then(crash({ power: 'lost', nodes: [node], leader: node }));
  if (stage < SINCE.retention) return then(stage < SINCE.fsync ? KILL : POWER);
  return then(POWER, READ, { ...base.steps[moment.step]!, crashes: undefined }, KILL);
}
