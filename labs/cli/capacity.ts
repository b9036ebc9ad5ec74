import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ruled } from '@mqlab/core/cli/kit/flags.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/output-directory.ts';
import { Command } from 'commander';
import type { MeasuredBy } from '../catalog/capacity/measured-figures.ts';
import { type CapacityFlags, parseCapacityFlags } from './capacity-inputs.ts';

/**
 * The flags of `mqlab capacity`. It plans with the last run of the capacity lab, with a results file, or with a new
 * ten-second measurement.
 */
interface Flags extends CapacityFlags {
  readonly measured?: string;
  readonly measure?: boolean;
  readonly input?: string;
  readonly encoding?: string;
  readonly json?: boolean;
}

const LAST_RUN = join(REPORTS_OUT, 'data', 'capacity.json');

export function capacityCommand(): Command {
  const capacity = new Command('capacity')
    .description('Estimate the machines, disk, memory and partitions that a workload needs')
    .option('--users <n>', 'Daily active users (default: 1e6)')
    .option('--messages-per-user <n>', 'Messages per user per day (default: 100)')
    .option('--bytes <n>', 'Message size in bytes, such as 500, 100KB or 64KiB (default: 1024)')
    .option('--peak-factor <x>', 'Ratio of the peak rate to the daily average (default: 20)')
    .option('--replicas <n>', 'Replication factor (default: 3)')
    .option('--cores <n>', 'Cores per machine (default: those of the measured machine)')
    .option('--retention <time>', 'Retention time, such as 3d or 72h (default: 3d)')
    .option(
      '--target-utilization <share>',
      'Maximum utilization of a machine at peak, such as 0.6 or 60% (default: 0.6)',
    )
    .option('--consumer-groups <n>', 'Number of consumer groups that each read every message (default: 1)')
    .option(
      '--consumer-ms-per-record <ms>',
      'Processing time per record in milliseconds (default: only the time to fetch it)',
    )
    .option('--lag <time>', 'Consumer lag that the page cache must cover, such as 30s (default: 5m)')
    .option('--compression <type>', 'Compression on disk: none, gzip, snappy, lz4 or zstd (default: none)')
    .option('--measured <file>', 'Results file of the capacity lab to plan with (default: that of its last run)')
    .option('--measure', 'Measure this machine now, which takes about ten seconds')
    .option('--input <file>', 'With --measure, send records from this NDJSON, JSON or CSV file')
    .option('--encoding <name>', 'Encoding of --input, such as windows-1252 or gb18030 (default: UTF-8 or UTF-16)')
    .option('--json', 'Print the plan as one JSON object')
    .action(async (flags: Flags, command: Command) => {
      if (command.args.length > 0)
        throw new UsageError(`Unexpected argument ${command.args[0]}: mqlab capacity accepts only flags`);
      await run(flags);
    });
  return ruled(capacity, {
    '--measured': { not: ['--measure'] },
    '--input': { with: ['--measure'] },
    '--encoding': { with: ['--input'] },
  });
}

async function run(flags: Flags): Promise<void> {
  const { inputs: given } = parseCapacityFlags(flags);
  const { PLAN_INPUTS } = await import('@mqlab/bench/capacity/inputs.ts');
  const { planCapacity } = await import('../catalog/capacity/plan.ts');
  const inputs = { ...PLAN_INPUTS, ...given } as typeof PLAN_INPUTS;
  const by = await measuredBy(flags, inputs.recordBytes);
  const plan = planCapacity(inputs, by.figures, new Set(Object.keys(given)) as ReadonlySet<keyof typeof inputs>);
  if (flags.json) {
    const { machine, at, command } = by;
    console.log(JSON.stringify({ inputs, measured: { machine, at, command }, ...plan }));
    return;
  }
  const { planText } = await import('./capacity-print.ts');
  const { isTTY, columns } = process.stdout;
  process.stdout.write(
    planText(plan, by, { columns: columns ?? 100, color: isTTY === true && process.env.NO_COLOR === undefined }),
  );
}

async function measuredBy(flags: Flags, recordBytes: number): Promise<MeasuredBy> {
  const { measuredByRun } = await import('../catalog/capacity/measured-figures.ts');
  const { readRunData } = await import('@mqlab/reports/index.ts');
  const file = flags.measured ?? LAST_RUN;
  if (flags.measured !== undefined && !existsSync(file)) throw new UsageError(`--measured ${file}: no such file`);
  if (!flags.measure && existsSync(file)) {
    try {
      const data = readRunData(file);
      const by = data.schema === 'mqlab.lab-run/1' ? measuredByRun(data) : null;
      if (by !== null) return by;
      if (flags.measured !== undefined)
        throw new UsageError(
          `--measured ${file}: the file has no results of the capacity lab. Create them with: npx mqlab lab run capacity`,
        );
    } catch (error) {
      if (error instanceof UsageError) throw error;
      if (flags.measured !== undefined) throw new UsageError(`--measured ${file}: ${(error as Error).message}`);
      process.stderr.write(`Ignoring ${file}: ${(error as Error).message}\n`);
    }
  }
  if (!flags.measure)
    process.stderr.write(
      'No results of the capacity lab were found, so this machine is measured for about ten seconds. For more measurements, run: npx mqlab lab run capacity\n',
    );
  (await import('@mqlab/bench/cleanup/with-cleanup.ts')).cleanUpOnSignals();
  return measureNow(flags, recordBytes);
}

/** A larger record does not fit in a request with the default client settings. */
const RECORD_BYTES_MAX = 900_000;

async function measureNow(flags: Flags, recordBytes: number): Promise<MeasuredBy> {
  const { measureCapacity } = await import('../catalog/capacity/measure.ts');
  const { shortPlan } = await import('../catalog/capacity/measure-plans.ts');
  const { figuresOf } = await import('../catalog/capacity/measured-figures.ts');
  const { sharedInputWithNotes } = await import('../kit/records-file/input.ts');
  const { thisMachine } = await import('@mqlab/bench/machine.ts');
  const progress = new Progress();
  const at = new Date().toISOString();
  const { records, notes } = await sharedInputWithNotes({
    ...(flags.input === undefined ? {} : { file: flags.input }),
    ...(flags.encoding === undefined ? {} : { encoding: flags.encoding }),
  });
  // The measurement does not use the key.
  if (flags.input !== undefined) for (const each of notes) if (!each.includes('--key')) note(each);
  const bytes = Math.min(recordBytes, RECORD_BYTES_MAX);
  const taken = await measureCapacity({
    plan: shortPlan(bytes),
    records: records.map(({ value }) => value),
    recordsName: flags.input === undefined ? 'flight records from vega-datasets' : 'input records',
    progress: (text) => progress.show('measuring', 0, 0, text),
  });
  progress.clear();
  const command = `npx mqlab capacity --measure --bytes ${bytes}`;
  return { figures: figuresOf(taken), machine: thisMachine(), at, command };
}
