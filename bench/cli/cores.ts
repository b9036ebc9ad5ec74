import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import { Command } from 'commander';

/** `mqlab bench cores`: one broker against a broker for each core of this machine, and what the model says of it. */
interface CoresFlags {
  readonly pairs: string;
  readonly megabytes: string;
  readonly batch: string;
  readonly json?: boolean;
}

export function benchCoresCommand(): Command {
  return new Command('cores')
    .description('one broker against a broker for each core of this machine')
    .option('--pairs <n>', 'rounds', '5')
    .option('--megabytes <n>', 'to each broker in each round', '200')
    .option('--batch <bytes>', 'size of a batch', '16384')
    .option('--json', 'one JSON object')
    .action(run);
}

async function run(flags: CoresFlags): Promise<void> {
  const options = {
    pairs: wholeNumber('--pairs', flags.pairs, 1, 100),
    megabytes: wholeNumber('--megabytes', flags.megabytes, 1, 100_000),
    batchBytes: wholeNumber('--batch', flags.batch, 1100, 900_000),
  };
  const { COST_RATIO_MAX, measureCores } = await import('../cores/cores.ts');
  const { withMemoryReserve } = await import('../load/memory-reserve.ts');
  const progress = new Progress();
  const measured = await withMemoryReserve(() =>
    measureCores({ ...options, progress: (text) => progress.show('bench cores', 0, 0, text) }),
  );
  progress.clear();
  if (flags.json) {
    console.log(JSON.stringify(measured));
    return;
  }
  const { cores, one, all, speedup, costRatio, speedupByModel } = measured;
  const row = (what: string, ...cells: readonly string[]): void =>
    console.log(`${what.padEnd(44)}${cells.map((cell) => cell.padStart(18)).join('')}`);
  const of = ({ median, min, max }: typeof speedup, digits: number, times = 1): string =>
    `${(median * times).toFixed(digits)} (${(min * times).toFixed(digits)}–${(max * times).toFixed(digits)})`;
  row('', 'one broker', `${cores} brokers`);
  row('throughput, MB/s', of(one.bytesPerSecond, 0, 1e-6), of(all.bytesPerSecond, 0, 1e-6));
  row('brokers, processor seconds a GB', of(one.brokerSecondsPerGb, 2), of(all.brokerSecondsPerGb, 2));
  row('generator, processor seconds a GB', of(one.generatorSecondsPerGb, 2), of(all.generatorSecondsPerGb, 2));
  console.log(
    `throughput of all over one, pair by pair    ${of(speedup, 2)}; by the model ${speedupByModel.toFixed(2)}`,
  );
  console.log(`what a byte costs a broker, all over one    ${of(costRatio, 2)}`);
  console.log(verdictOf(cores, costRatio, COST_RATIO_MAX));
}

/** Decided only when every pair says the same. */
function verdictOf(cores: number, { median, min, max }: { median: number; min: number; max: number }, limit: number) {
  const worth = `${cores} cores with no load generator on them take ${(cores / median).toFixed(1)} times what one takes`;
  if (max <= limit) return `The model stands: a byte costs the same when all cores work. ${worth}.`;
  if (min > limit) return `The model is refuted here: a byte costs more when all cores work. ${worth}.`;
  return `Open: the model allows ${limit.toFixed(2)} times the cost, and the pairs lie on both sides. Measure on a quiet machine, or with more --pairs.`;
}
