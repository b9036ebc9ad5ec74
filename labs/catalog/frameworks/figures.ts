/** Builds the table of test results, measured or recorded. */

import type { Figure, Table } from '@mqlab/reports/run-data.ts';
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, LabFigures } from '../../kit/lab.ts';
import { FRAMEWORKS, type Framework, runApplications, type Shown } from './applications.ts';
import { RECORDED, RECORDED_ON } from './recorded.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const NAMES = Object.keys(FRAMEWORKS) as Framework[];
const nameOf = (framework: Framework): string => FRAMEWORKS[framework];

/** NestJS takes two seconds. The others need Java, and up to a minute. */
export function observeFrameworks({ profile, progress }: FigureContext): Promise<readonly Shown[]> {
  const names = profile === 'full' ? NAMES : (['nestjs'] as const);
  progress(names.map(nameOf).join(', '));
  return runApplications(names);
}

export async function frameworkFigures({ observed }: FigureContext): Promise<LabFigures> {
  const now = observed as readonly Shown[];
  const isNow = (framework: Framework): boolean => now.some((one) => one.framework === framework);
  const shown = NAMES.flatMap((name) => (isNow(name) ? now : RECORDED).filter(({ framework }) => framework === name));
  const absent = NAMES.filter((name) => !isNow(name));
  const recorded = absent.length === 0 ? null : `${absent.map(nameOf).join(', ')}: ${RECORDED_ON}`;
  const count = (value: number): Figure => ({
    value,
    unit: 'count',
    label: recorded === null ? 'measured' : 'recorded',
    source: recorded ?? 'run on this machine',
  });
  return {
    figures: { held: count(shown.filter(({ held }) => held).length), shown: count(shown.length) },
    tables: { applications: applicationsTable(shown, isNow), pipelines: pipelinesTable(shown) },
    verdicts: judgeMeasured(MEASURED_CLAIMS, { shown, recorded }, 'local', 'the client of each framework'),
    limits: NAMES.filter((name) => !isNow(name)).map(
      (name) => `${FRAMEWORKS[name]} did not run this time: ${RECORDED_ON}.`,
    ),
  };
}

function applicationsTable(shown: readonly Shown[], isNow: (framework: Framework) => boolean): Table {
  return {
    title: 'Checks of each application',
    columns: [{ name: 'framework' }, { name: 'check' }, { name: 'passed' }],
    rows: shown.map(({ framework, what, held }) => [
      isNow(framework) ? FRAMEWORKS[framework] : `${FRAMEWORKS[framework]} (recorded)`,
      what,
      held ? { text: 'yes', tone: 'good' } : { text: 'no', tone: 'bad' },
    ]),
    note: NAMES.map((name) => `${nameOf(name)}: ${isNow(name) ? 'run now' : RECORDED_ON}.`).join(' '),
  };
}

/** The checks of Kafka's own frameworks, which the study guide quotes. */
function pipelinesTable(shown: readonly Shown[]): Table {
  const own = shown.filter(({ framework }) => framework === 'streams' || framework === 'connect');
  return {
    ...applicationsTable(own, () => true),
    title: 'Kafka Streams and Kafka Connect through restarts and crashes',
    note: 'The Apache Kafka libraries ran against the mqlab broker. Streams used exactly_once_v2, and Connect its default delivery guarantee.',
  };
}
