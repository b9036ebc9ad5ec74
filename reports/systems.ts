/**
 * Names the system that a result came from, so that a result of mqlab's broker is never read as one of Apache Kafka.
 *
 * A system in run data is either one of `ownSystems`, which are translated, or a product with its version, such as
 * `Apache Kafka 4.3.1`. Run data of earlier releases names none.
 */
import type { ChartSpec } from './chart-spec.ts';
import type { Language } from './language/languages.ts';
import type { LabRunData, Table } from './run-data.ts';
import { isSkippedScenario } from './run-data.ts';

const ownSystems = {
  mqlab: { en: 'mqlab’s broker', zh: 'mqlab 的 broker' },
  simulator: { en: 'mqlab’s simulator', zh: 'mqlab 的模拟器' },
  /** A feature of another product, rebuilt for a lab. */
  model: { en: 'a model in mqlab’s simulator', zh: 'mqlab 模拟器里的模型' },
  threads: { en: 'mqlab’s worker threads', zh: 'mqlab 的工作线程' },
  'example-queue': { en: 'mqlab’s example queue', zh: 'mqlab 的示例队列' },
  'capacity-model': { en: 'mqlab’s capacity model', zh: 'mqlab 的容量模型' },
  disk: { en: 'the test machine’s disk', zh: '测试机的磁盘' },
  external: { en: 'your external cluster', zh: '你的外部集群' },
} as const;
export type OwnSystem = keyof typeof ownSystems;

type Systems = readonly string[] | undefined;

const isOwnSystem = (system: string): system is OwnSystem => Object.hasOwn(ownSystems, system);

export function systemsText(systems: Systems, language: Language): string {
  const names = (systems ?? []).map((system) => (isOwnSystem(system) ? ownSystems[system][language] : system));
  return names.join(language === 'zh' ? '、' : ', ');
}

/** A sentence such as `Tested on Apache Kafka 4.3.1.` Empty if the run data names no system. */
export function testedOn(systems: Systems, language: Language): string {
  const text = systemsText(systems, language);
  if (text === '') return '';
  if (systems!.join() === 'capacity-model') return language === 'zh' ? `由 ${text}推算。` : `Calculated by ${text}.`;
  return language === 'zh' ? `测试对象：${text}。` : `Tested on ${text}.`;
}

/** The systems of all runs that judged a claim. */
export function systemsOfClaim(run: LabRunData, claim: string): string[] {
  const rows = run.verdicts.filter((row) => row.claim === claim && !isSkippedScenario(row));
  return [...new Set(rows.flatMap(({ systems = [] }) => systems))];
}

const appended = (text: string | undefined, sentence: string): string | undefined =>
  [text, sentence].filter(Boolean).join(' ') || undefined;

/** Adds the systems to the caption, unless it names them. Translate the chart first. */
export function chartWithSystems(chart: ChartSpec, language: Language): ChartSpec {
  if (chart.caption?.includes(systemsText(chart.systems, language))) return chart;
  return { ...chart, caption: appended(chart.caption, testedOn(chart.systems, language)) };
}

/** Adds the systems to the note, unless the rows name them. Translate the table first. */
export function tableWithSystems(table: Table, language: Language): Table {
  const rows = table.rows.map((row) => row.join(' '));
  const isInRows = (system: string): boolean =>
    !isOwnSystem(system) && rows.some((row) => system.split(' ').every((word) => row.includes(word)));
  return table.systems?.every(isInRows)
    ? table
    : { ...table, note: appended(table.note, testedOn(table.systems, language)) };
}

/** Whether prose names a system. A product needs no version. */
export function namesSystem(prose: string, system: string): boolean {
  if (!isOwnSystem(system)) return prose.includes(system.replace(/ \d.*/, ''));
  const names = system === 'disk' || system === 'external' ? Object.values(ownSystems[system]) : ['mqlab'];
  return names.some((name) => prose.toLowerCase().includes(name));
}
