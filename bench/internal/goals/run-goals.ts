/** Implements `mqlab bench goals`: runs the parts and evaluates the goals. */

import type { BenchRunData } from '@mqlab/reports/run-data.ts';
import { programVersions } from '../../common/measure/conditions.ts';
import { thisMachine } from '../../common/measure/machine.ts';
import { backgroundLoadMeter } from '../../common/measure/process-usage.ts';
import { ORDERS } from '../../common/workload/orders.ts';
import { toolSettings } from '../compare/performance-tools.ts';
import { Recorder } from '../compare/recorder.ts';
import { findSystems, type Skipped, type System } from '../compare/session.ts';
import { PAYLOAD_SETTING } from '../compare/tools/production.ts';
import { productionWorkloads } from '../compare/workload.ts';
import { withMemoryReserve } from '../load/memory-reserve.ts';
import { withKafkaTools } from '../peers/kafka/tools.ts';
import { mqlabBroker } from '../peers/mqlab/mqlab.ts';
import type { Peer } from '../peers/peer.ts';
import { withRevision } from '../revision/revision.ts';
import { type GoalLine, judge } from './goal.ts';
import { GOALS, OTHER_RESULTS } from './goals.ts';
import type { Part } from './part.ts';
import { goalsRunData } from './report.ts';

interface RunGoalsOptions {
  readonly peers: readonly Peer[];
  readonly parts: readonly Part[];
  /** The user selected the parts, so the report leaves out the goals of the others. */
  readonly isSubset?: boolean;
  readonly pairs: number;
  readonly quick: boolean;
  /** A commit whose broker is measured in the same rounds and evaluated too. */
  readonly against?: string | undefined;
  readonly replay: string;
  readonly progress: (text: string) => void;
  readonly onSkipped: (skipped: Skipped) => void;
}

interface GoalsRun {
  readonly lines: readonly GoalLine[];
  readonly data: BenchRunData;
  readonly failures: readonly string[];
}

const SYSTEMS = ['mqlab', 'kafka'];

export function runGoals(options: RunGoalsOptions): Promise<GoalsRun> {
  const run = (other?: System): Promise<GoalsRun> =>
    options.quick
      ? measureGoals(options, 'none', other)
      : withMemoryReserve((touched) => measureGoals(options, touched, other));
  return options.against === undefined ? run() : withRevision(options.against, run);
}

async function measureGoals(options: RunGoalsOptions, touched: string, other?: System): Promise<GoalsRun> {
  const startedAt = new Date();
  const began = performance.now();
  const backgroundLoad = backgroundLoadMeter();
  const { pairs, quick, progress, onSkipped } = options;
  // The goals apply to one broker on one core. `bench cores` covers scaling.
  const peers = options.peers.map((peer) => (peer.name === mqlabBroker.name ? mqlabBroker : peer));
  const further = new Set(options.parts.flatMap((part) => part.peers ?? []));
  const { systems, skipped } = await findSystems([...peers.filter(({ name }) => SYSTEMS.includes(name)), ...further]);
  if (other !== undefined) systems.splice(systems.findIndex(({ peer }) => peer === mqlabBroker) + 1, 0, other);
  for (const each of skipped) onSkipped(each);
  const recorder = new Recorder();
  const failures: string[] = [];
  const seconds: string[] = [];
  await withKafkaTools(async (tools) => {
    for (const part of options.parts) {
      const partBegan = performance.now();
      const own = systems.filter(({ peer }) => !further.has(peer) || part.peers?.includes(peer));
      await part
        .run({ systems: own, tools, pairs, isQuick: quick, recorder, failures, progress })
        .catch((error: Error) => failures.push(`${part.name}: ${error.message}`));
      seconds.push(`${part.name} (${Math.round((performance.now() - partBegan) / 1000)} s)`);
    }
  });
  const { samples, floors } = recorder;
  const lines = [...GOALS, ...OTHER_RESULTS]
    .map((goal) => judge(goal, samples, other?.peer.name, floors))
    .filter(({ goal, value }) => goal.demand !== undefined || value !== null);
  const data = goalsRunData({
    machine: thisMachine(),
    programs: programVersions(),
    startedAt,
    durationMs: performance.now() - began,
    replay: options.replay,
    pairs,
    systems,
    skipped,
    workloads: productionWorkloads().filter(({ name }) => samples.some(({ workload }) => workload === name)),
    samples,
    floors,
    backgroundLoad: backgroundLoad(),
    failures,
    lines: options.isSubset ? lines.filter(({ outcome }) => outcome !== 'not measured') : lines,
    settings: {
      size: quick ? 'quick' : 'full',
      parts: seconds.join(', '),
      [PAYLOAD_SETTING]: ORDERS,
      ...toolSettings(),
      'memory pre-faulted': touched,
    },
  });
  return { lines, data, failures };
}
