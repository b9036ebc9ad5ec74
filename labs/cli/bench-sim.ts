import { join } from 'node:path';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { wholeNumber } from '@mqlab/core/support/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/output-directory.ts';
import { Command } from 'commander';
import { outputFile } from './output-file.ts';

/** `mqlab bench sim` measures the simulator and writes `bench-sim.json`. It exits with 1 if a plan had a violation. */
interface SimFlags {
  readonly lab?: string;
  readonly scenario?: string;
  readonly plans: string;
  readonly warmup: string;
  readonly seed: string;
  readonly out: string;
  readonly json?: boolean;
}

export function benchSimCommand(): Command {
  return new Command('sim')
    .description('Measure the speed of the simulator, in plans per second per core')
    .option('--lab <name>', 'Lab whose plans are run (default: replication)')
    .option('--scenario <id>', 'Scenario of that lab (default: storm, which has three brokers)')
    .option('--plans <n>', 'Number of plans to measure', '200')
    .option('--warmup <n>', 'Number of warm-up plans', '100')
    .option('--seed <n>', 'Seed of the plans', '1')
    .option('--out <dir>', 'Directory for the run data', REPORTS_OUT)
    .option('--json', 'Print the result as one JSON object')
    .action(async (flags: SimFlags) => {
      const { measureSimSpeed, STANDARD } = await import('../kit/engine/sim-speed.ts');
      const { thisMachine } = await import('@mqlab/bench/common/measure/machine.ts');
      const write = outputFile(join(flags.out, 'bench-sim.json'), 'bench-sim');
      const progress = new Progress();
      const speed = await measureSimSpeed({
        lab: flags.lab ?? STANDARD.lab,
        scenario: flags.scenario ?? STANDARD.scenario,
        seed: wholeNumber('--seed', flags.seed, 0, 0xffff_ffff),
        plans: wholeNumber('--plans', flags.plans, 1),
        warmupPlans: wholeNumber('--warmup', flags.warmup, 0),
        onProgress: (done, of) => progress.show('bench sim', done, of, 'plans'),
      });
      progress.clear();
      const data = { bench: 'sim', machine: thisMachine(), startedAt: new Date().toISOString(), ...speed };
      write(`${JSON.stringify(data, null, 2)}\n`);
      if (flags.json) console.log(JSON.stringify(data));
      else {
        const { median, min, max } = speed.plansPerSecond;
        const n = (value: number): string => value.toFixed(1);
        console.log(`Plans per second per core    ${n(median)} (${n(min)} to ${n(max)})`);
        console.log(`  at 10 simulated s per plan ${n(speed.plansOf10VirtualSecondsPerSecond)}`);
        console.log(`Events per second            ${speed.eventsPerSecond.toFixed(0)}`);
        console.log(`Per plan                     ${n(speed.processorMsPerPlan)} ms of CPU time,`);
        console.log(
          `${' '.repeat(28)} ${speed.eventsPerPlan.toFixed(0)} events, ${speed.virtualMsPerPlan.toFixed(0)} ms of simulated time`,
        );
        if (speed.violations.length > 0) console.log(`Plans with a violation: ${speed.violations.join(', ')}`);
      }
      process.exitCode = speed.violations.length > 0 ? 1 : 0;
    });
}
