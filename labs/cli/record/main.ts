/**
 * `npm run record -- --lab NAME` measures the systems of a lab and writes its `recorded.json`.
 * `npm run record [DIRECTORY]` stores the run data that the study guide quotes.
 */
import { existsSync } from 'node:fs';
import { Command } from 'commander';
import type { LabRecorder } from '../../kit/recording.ts';
import { labNames } from '../../kit/registry.ts';
import { EXIT_INCONCLUSIVE, EXIT_USAGE } from '../../kit/verdict.ts';
import { recordSystem } from './record-system.ts';

interface Flags {
  readonly lab?: string;
  readonly system?: readonly string[];
  readonly note?: string;
}

const fileOf = (lab: string, name: string): URL => new URL(`../../catalog/${lab}/${name}`, import.meta.url);
const labs = labNames().filter((name) => existsSync(fileOf(name, 'record.ts')));

const program: Command = new Command('npm run record --')
  .argument('[directory]', 'run data for the study guide (default: reports/out/data)')
  .option('--lab <name>', `measure the systems of a lab: ${labs.join(', ')}`)
  .option('--system <names...>', 'with --lab: measure only these systems')
  .option('--note <text>', 'with --lab: conditions to show with the results, such as other load on the machine')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))
  .parse();
const { lab, system, note } = program.opts<Flags>();

if (lab === undefined) {
  if (system !== undefined || note !== undefined) program.error('--system and --note require --lab');
  await import('@mqlab/reports/study/record-run.ts');
} else {
  if (program.args.length > 0) program.error('--lab cannot be combined with a directory');
  if (!labs.includes(lab)) program.error(`Lab "${lab}" has no recorded results. Allowed: ${labs.join(', ')}`);
  const { recorder } = (await import(fileOf(lab, 'record.ts').href)) as { readonly recorder: LabRecorder };
  const unknown = system?.find((name) => !recorder.systems.includes(name));
  if (unknown !== undefined) program.error(`Unknown system "${unknown}". Allowed: ${recorder.systems.join(', ')}`);
  let code = 0;
  for (const name of system ?? recorder.systems) {
    const file = fileOf(lab, 'recorded.json');
    const reason = await recordSystem(recorder, { lab, system: name, file, note, progress: console.error });
    console.log(
      reason === null ? `Recorded ${name} in labs/catalog/${lab}/recorded.json` : `Skipped ${name}: ${reason}`,
    );
    if (reason !== null) code = EXIT_INCONCLUSIVE;
  }
  // Clients of killed servers can leave handles open.
  process.stdout.write('', () => process.exit(code));
}
