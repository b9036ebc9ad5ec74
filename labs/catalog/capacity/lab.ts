/**
 * The `capacity` lab. It plans the classic example with the capacity model, and compares the model's predictions with
 * measurements of Apache Kafka. It sends the example's peak load to a local broker.
 * With an external cluster, it also runs a load test and plans with its throughput.
 */
import { derived, type Figures } from '@mqlab/bench/capacity/figures.ts';
import { usedClient } from '../../kit/drivers/versions.ts';
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, Lab, LabFigures } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { allFrom } from '../../kit/systems.ts';
import { chartsOf, sensitivityCharts } from './charts.ts';
import { exampleFigures, examplePlan } from './example.ts';
import { MEASURE_PLANS } from './measure-plans.ts';
import { figuresOf } from './measured-figures.ts';
import { peakHourFactor } from './peak-hour.ts';
import { planTable, sweepTable } from './tables.ts';
import { takeValidation } from './validation.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

/** After this time, the quick profile skips the parts of a load test that no verdict needs. */
const QUICK_MS = 5_000;

async function takeFigures(context: FigureContext): Promise<LabFigures> {
  const isExternal = context.targets.includes('external');
  const load: LabFigures = isExternal ? await loadTest(context) : { figures: {}, charts: sensitivityCharts({}) };
  const validation = await takeValidation(context);
  const figures: Figures = { ...load.figures };
  const hour = peakHourFactor(context.input);
  if (hour !== null)
    figures['hour-peak-factor'] = derived(hour, 'ratio', 'busiest hour / average hour of the input records');
  const plan = examplePlan(load.figures);
  const example = exampleFigures(plan);
  const peak = context.targets.includes('local')
    ? await (await import('./peak-load.ts')).measurePeak(context, example)
    : {};
  return {
    figures: { ...figures, ...validation.figures, ...example, ...peak },
    charts: { ...validation.charts, ...load.charts },
    tables: { ...validation.tables, plan: planTable(plan), ...load.tables },
    verdicts: [
      ...judgeMeasured(MEASURED_CLAIMS, { figures }, isExternal ? 'external' : 'local'),
      ...judgeMeasured(MEASURED_CLAIMS, { validation }, 'local'),
    ],
    systems: {
      ...allFrom(load, isExternal ? 'external' : 'capacity-model'),
      ...allFrom({ figures: peak }, 'mqlab'),
      ...allFrom(validation, 'Apache Kafka'),
      ...Object.fromEntries(['C85', 'C86', 'C87'].map((claim) => [claim, ['Apache Kafka']])),
      '*': ['capacity-model'],
    },
    limits: [...(validation.limits ?? []), ...plan.limits, ...(load.limits ?? [])],
  };
}

async function loadTest(context: FigureContext): Promise<LabFigures> {
  const { bootstrap, commandConfig, topicPrefix, profile, progress } = context;
  // Fails early if the cluster cannot be reached. The load itself bypasses the target's proxy.
  await (await context.open('external')).close();
  const { measureCapacity } = await import('./measure.ts');
  const taken = await measureCapacity({
    ...{ bootstrap, commandConfig, topicPrefix, progress },
    plan: MEASURE_PLANS[profile],
    records: context.input.map(({ value }) => value),
    recordsName: 'input records',
    deadline: profile === 'quick' ? performance.now() + QUICK_MS : context.deadline,
  });
  const figures = figuresOf(taken);
  const skipped = `Skipped because the time limit was reached: ${taken.leftOut.join('; ')}.`;
  return {
    figures,
    charts: chartsOf(taken, figures),
    tables: { sweep: sweepTable(taken) },
    limits: [
      'The load test is too short to show sustained writeback, compaction or a full disk.',
      ...(taken.leftOut.length === 0 ? [] : [skipped]),
    ],
  };
}

export const lab: Lab = {
  name: 'capacity',
  title: 'Capacity planning',
  question:
    'A million users each send a hundred messages per day. How many brokers, and how much disk and memory, do you need?',
  claims: ['C80', 'C81', 'C82', 'C83', 'C84', 'C85', 'C86', 'C87'],
  scenarios: [],
  conclusions: [],
  measuredClaims: MEASURED_CLAIMS,
  figures: takeFigures,
  summary: () => import('./summary.ts'),
  clients: [
    usedClient('mqlab', {
      acks: 'all (the default)',
      'batch.size': '65536 (default 16384)',
      'linger.ms': '100 in the validation (default 5)',
      'max.partition.fetch.bytes': '131072 in the validation, 4194304 in a load test (default 1048576)',
    }),
  ],
  code: quotedCode(import.meta.url, { '../../../bench/capacity/model/constraints.ts': ['brokers'] }),
  limits: ['The validation covers the network constraint, recovery times and bytes on disk, on three brokers.'],
};
