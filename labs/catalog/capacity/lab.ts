/**
 * The `capacity` lab. It does not search for counterexamples. It loads a broker until latency climbs, plans a cluster
 * from the results, and compares the plan with a common rule of thumb.
 *
 * It always measures real processes: the external cluster if one is given, and local brokers otherwise.
 */

import { derived, type Figures } from '@mqlab/bench/capacity/figures.ts';
import { EXAMPLE_INPUT_NAMES, EXAMPLE_INPUTS, PLAN_INPUTS } from '@mqlab/bench/capacity/inputs.ts';
import { ruleOfThumb } from '@mqlab/bench/capacity/rule-of-thumb.ts';
import type { Figure } from '@mqlab/reports/run-data.ts';
import { usedClient } from '../../kit/drivers/versions.ts';
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, Lab, LabFigures } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { chartsOf } from './charts.ts';
import { measureCapacity } from './measure.ts';
import { MEASURE_PLANS } from './measure-plans.ts';
import { figuresOf } from './measured-figures.ts';
import { peakHourFactor } from './peak-hour.ts';
import { planCapacity } from './plan.ts';
import { figuresToPlanWith } from './recorded.ts';
import { diskTable, planTable, sweepTable } from './tables.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

/** After this time, the quick profile skips measurements that no verdict needs. */
const QUICK_MS = 5_000;

async function takeFigures(context: FigureContext): Promise<LabFigures> {
  const isExternal = context.targets.includes('external');
  const { bootstrap, commandConfig, topicPrefix } = context;
  // Fails early if the cluster cannot be reached. The load itself bypasses the target's proxy.
  if (isExternal) await (await context.open('external')).close();
  const taken = await measureCapacity({
    plan: MEASURE_PLANS[context.profile],
    records: context.input.map(({ value }) => value),
    recordsName: 'input records',
    ...(isExternal ? { bootstrap, commandConfig, topicPrefix } : {}),
    deadline: context.profile === 'quick' ? performance.now() + QUICK_MS : context.deadline,
    progress: context.progress,
  });
  const measured = figuresOf(taken);
  const hour = peakHourFactor(context.input);
  if (hour !== null)
    measured['hour-peak-factor'] = derived(
      hour,
      'ratio',
      'busiest hour of the day / average hour, from the timestamps in the records',
    );
  const said = new Set(EXAMPLE_INPUT_NAMES.filter((name) => name !== 'replicas'));
  const plan = planCapacity(PLAN_INPUTS, measured, said, EXAMPLE_INPUTS);
  const runs = taken.sizes.reduce(
    (sum, { pairs, open }) => sum + 2 * pairs.length + open.length,
    taken.sweep.length + 2 * taken.partitionPairs.length,
  );
  const values = { figures: figuresToPlanWith(measured), runs };
  const verdicts = judgeMeasured(MEASURED_CLAIMS, values, isExternal ? 'external' : 'local');
  return {
    figures: { ...measured, ...ruleFigures(), ...planFigures(plan.sections.flatMap(({ lines }) => lines)) },
    charts: chartsOf(taken, measured),
    tables: {
      plan: planTable(plan),
      sweep: sweepTable(taken),
      ...(taken.disk.length === 0 ? {} : { disk: diskTable(taken) }),
    },
    verdicts,
    limits: [
      ...plan.limits,
      ...(taken.leftOut.length === 0
        ? []
        : [`Skipped because the time limit was reached: ${taken.leftOut.join('; ')}.`]),
    ],
  };
}

function ruleFigures(): Figures {
  const exact = ruleOfThumb(EXAMPLE_INPUTS);
  const decimal = ruleOfThumb({ ...EXAMPLE_INPUTS, recordBytes: 1000 });
  const from = (formula: string): string => `a common rule of thumb, without rounding: ${formula}`;
  return {
    'notes-average': derived(exact.recordsPerSecond, 'records/s', from('users × messages / 86,400')),
    'notes-average-bytes': derived(exact.bytesPerSecond, 'bytes/s', from('average × 1,024 B')),
    'notes-peak-bytes': derived(exact.peakBytesPerSecond, 'bytes/s', from('average × 20, 1,024 B')),
    'notes-peak-bytes-decimal': derived(decimal.peakBytesPerSecond, 'bytes/s', from('average × 20, 1,000 B')),
    'notes-brokers': derived(exact.brokers, 'count', from('2 × (peak × replicas / 100 MB/s) + 1')),
    'notes-brokers-rounded': derived(
      exact.brokersBracketUp,
      'count',
      from('the same, with the term in parentheses rounded up'),
    ),
    'notes-disk': derived(exact.diskBytes, 'bytes', from('payload per day × 2 × 3 / 0.7, 1,024 B')),
    'notes-disk-decimal': derived(decimal.diskBytes, 'bytes', from('payload per day × 2 × 3 / 0.7, 1,000 B')),
    'hour-share': derived(
      (EXAMPLE_INPUTS.peakFactor / 24) * 100,
      '%',
      "share of a day's traffic in a one-hour peak: peak factor / 24",
    ),
  };
}

function planFigures(lines: readonly { readonly name: string; readonly figure: Figure | null }[]): Figures {
  return Object.fromEntries(lines.flatMap(({ name, figure }) => (figure === null ? [] : [[`plan-${name}`, figure]])));
}

export const lab: Lab = {
  name: 'capacity',
  title: 'Capacity planning',
  question:
    'A million users each send a hundred messages per day. How many brokers, and how much disk and memory, do you need?',
  claims: ['C80', 'C81', 'C82', 'C83', 'C84'],
  scenarios: [],
  conclusions: [],
  measuredClaims: MEASURED_CLAIMS,
  text: { en: new URL('./text.en.md', import.meta.url) },
  figures: takeFigures,
  clients: [
    usedClient('mqlab', {
      acks: 'all (swept: 0, 1)',
      'enable.idempotence': 'true with acks=all (the default)',
      'linger.ms': '5 (the default)',
      'batch.size': '65536 (default 16384)',
      'buffer.memory': '67108864 (default 33554432)',
      'compression.type': 'none (the default; varied to measure disk usage)',
      'max.poll.records': '5000 (default 500)',
      'max.partition.fetch.bytes': '4194304 (default 1048576)',
    }),
  ],
  code: quotedCode(import.meta.url, {
    '../../../bench/capacity/brokers.ts': ['brokers'],
  }),
  limits: [
    'The lab measures one machine. The cost of replication and of a broker failure is calculated, not measured.',
    'The broker acknowledges without an fsync (the default). A slow disk shows only after the page cache is full.',
    'The run is too short to show sustained writeback, compaction or a full disk. Even the full profile does not replace a day-long load test.',
  ],
};
