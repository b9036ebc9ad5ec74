/**
 * Reads, validates and writes run data. Data is validated on every read and write, and renderers do not validate it
 * again.
 *
 * Validated data has no dangling references. The same data always produces the same file.
 */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText, EncodingError } from '@mqlab/core/support/text-encoding.ts';
import type { ChartSpec, TimelineEvent } from './chart-spec.ts';
import { readExisting, wholeMibMax } from './existing-files.ts';
import { writeReportFiles } from './generated-files.ts';
import {
  type BenchRunData,
  benchRunSchema,
  benchRunShape,
  type LabRunData,
  labRunSchema,
  labRunShape,
  type RunData,
} from './run-data.ts';
import { schemaProblems } from './schema.ts';

type Problems = string[];

/** Invalid run data. The message lists every problem with its path. */
export class RunDataError extends Error {
  readonly problems: readonly string[];

  constructor(origin: string, problems: readonly string[]) {
    super(`${origin} is not valid run data:\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
    this.name = 'RunDataError';
    this.problems = problems;
  }
}

/** The name under which a run is reported and stored. */
export function runName(run: RunData): string {
  return run.schema === labRunSchema ? run.lab : `bench-${run.bench}`;
}

/**
 * Validates the schema and the references.
 *
 * @param origin Names the data in the error message.
 * @throws RunDataError if the data is invalid.
 */
export function checkRunData(value: unknown, origin = 'run data'): RunData {
  const problems: Problems = [];
  const schema = typeof value === 'object' && value !== null ? (value as { schema?: unknown }).schema : undefined;
  if (schema === labRunSchema) problems.push(...schemaProblems(labRunShape, value, 'run'));
  else if (schema === benchRunSchema) problems.push(...schemaProblems(benchRunShape, value, 'run'));
  else
    problems.push(
      `run.schema: expected ${labRunSchema} or ${benchRunSchema}, got ${JSON.stringify(schema) ?? 'nothing'}`,
    );
  if (problems.length === 0) checkReferences(value as RunData, problems);
  if (problems.length > 0) throw new RunDataError(origin, problems);
  return value as RunData;
}

function checkReferences(run: RunData, problems: Problems): void {
  const figureNames = new Set(Object.keys(run.figures));
  const needFigure = (name: string, path: string) => {
    if (!figureNames.has(name))
      problems.push(`${path}: no figure named "${name}"; figures: ${[...figureNames].join(', ') || 'none'}`);
  };
  for (const [name, table] of Object.entries(run.tables)) {
    table.rows.forEach((row, index) => {
      const path = `run.tables.${name}.rows[${index}]`;
      if (row.length !== table.columns.length)
        problems.push(`${path}: expected ${table.columns.length} cells, got ${row.length}`);
      for (const cell of row)
        if (typeof cell === 'object' && cell !== null && 'figure' in cell) needFigure(cell.figure, path);
    });
  }
  for (const [name, chart] of Object.entries(run.charts)) checkChart(chart, `run.charts.${name}`, problems);
  if (run.schema === labRunSchema) checkLab(run, needFigure, problems);
}

function checkLab(run: LabRunData, needFigure: (name: string, path: string) => void, problems: Problems): void {
  const claimIds = new Set(run.claims.map((claim) => claim.id));
  const decided = new Map<string, string>();
  run.verdicts.forEach((row, index) => {
    const path = `run.verdicts[${index}]`;
    if (row.lab !== run.lab) problems.push(`${path}.lab: expected "${run.lab}", got "${row.lab}"`);
    if (!claimIds.has(row.claim)) problems.push(`${path}.claim: ${row.claim} is not in run.claims`);
    const before = decided.get(row.claim);
    if (before !== undefined && before !== row.claimVerdict)
      problems.push(
        `${path}.claimVerdict: ${row.claim} is already ${before}, now ${row.claimVerdict}; rows must agree`,
      );
    decided.set(row.claim, before ?? row.claimVerdict);
  });
  for (const [name, witness] of Object.entries(run.witnesses)) {
    const path = `run.witnesses.${name}`;
    if (!claimIds.has(witness.claim)) problems.push(`${path}.claim: ${witness.claim} is not in run.claims`);
    checkEvents(witness.processes, witness.events, path, problems);
  }
  (run.price ?? []).forEach((row, index) => {
    needFigure(row.before, `run.price[${index}].before`);
    needFigure(row.after, `run.price[${index}].after`);
  });
}

function checkChart(chart: ChartSpec, path: string, problems: Problems): void {
  const within = (index: number, size: number, where: string) => {
    if (index >= size) problems.push(`${where}: index ${index} is out of range for ${size} entries`);
  };
  switch (chart.type) {
    case 'bar':
      for (const series of chart.series)
        for (const values of [series.values, series.min, series.max])
          if (values !== undefined && values.length !== chart.categories.length)
            problems.push(
              `${path}, series ${series.name}: expected ${chart.categories.length} values, got ${values.length}`,
            );
      return;
    case 'heatmap':
      for (const cell of chart.cells) {
        within(cell.column, chart.columns.length, `${path}.cells (column)`);
        within(cell.row, chart.rows.length, `${path}.cells (row)`);
      }
      return;
    case 'gantt':
      for (const bar of chart.bars) within(bar.row, chart.rows.length, `${path}.bars (row)`);
      return;
    case 'lanes':
      for (const point of chart.points) within(point.lane, chart.lanes.length, `${path}.points (lane)`);
      return;
    case 'timeline':
      checkEvents(chart.processes, chart.events, path, problems);
      return;
    case 'line':
    case 'scatter':
      return;
    default:
      chart satisfies never;
  }
}

function checkEvents(
  processes: readonly string[],
  events: readonly TimelineEvent[],
  path: string,
  problems: Problems,
): void {
  events.forEach((event, index) => {
    for (const process of [event.process, event.to])
      if (process !== undefined && !processes.includes(process))
        problems.push(`${path}.events[${index}]: process "${process}" has no lane; lanes: ${processes.join(', ')}`);
  });
}

export function parseRunData(text: string, origin = 'run data'): RunData {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new RunDataError(origin, [`not JSON: ${(error as Error).message}`]);
  }
  return checkRunData(value, origin);
}

export function readRunData(file: string): RunData {
  const { bytes, isWhole } = readExisting(file);
  if (!isWhole) throw new RunDataError(file, [`it is larger than the limit of ${wholeMibMax()} MiB`]);
  try {
    return parseRunData(decodeText(file, bytes), file);
  } catch (error) {
    throw error instanceof EncodingError ? new RunDataError(file, [error.reason]) : error;
  }
}

/** The `*.json` files of a directory in order of name, except the results of `mqlab check` and of a load test. */
export function runDataFiles(directory: string): string[] {
  const names = readdirSync(directory).filter(
    (name) => name.endsWith('.json') && !/^(check(-fixed)?-history|capacity-load-test)\./.test(name),
  );
  return names.sort().map((name) => join(directory, name));
}

export function readRunDataDir(directory: string): RunData[] {
  return runDataFiles(directory).map((file) => readRunData(file));
}

/** Serializes run data without validating it. */
export function runDataText(run: LabRunData | BenchRunData): string {
  return `${JSON.stringify(run, null, 2)}\n`;
}

/** Validates and writes run data. Returns the path `DIRECTORY/NAME.json`. */
export function writeRunData(directory: string, run: RunData): string {
  checkRunData(run, `run data of ${runName(run)}`);
  const name = `${runName(run)}.json`;
  writeReportFiles(directory, new Map([[name, runDataText(run)]]));
  return join(directory, name);
}
