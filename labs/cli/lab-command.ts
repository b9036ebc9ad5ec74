import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { checkedTopicPrefix, TOPIC_PREFIX_DEFAULT, TOPIC_PREFIX_HELP } from '@mqlab/bench/cleanup/topic-prefix.ts';
import { messageOf, withCleanup } from '@mqlab/bench/cleanup/with-cleanup.ts';
import { called } from '@mqlab/core/cli/kit/called.ts';
import { checkedCommandConfig } from '@mqlab/core/cli/kit/command-ports.ts';
import { type FlagRules, ruled } from '@mqlab/core/cli/kit/flags.ts';
import { note, say } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { oneOf, UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import { wrap } from '@mqlab/core/cli/kit/wrap.ts';
import { REPORTS_OUT } from '@mqlab/reports/reports-folder.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { Command } from 'commander';
import type { LabProgress, LabRun } from '../kit/engine/lab-runner.ts';
import type { Environment, NodeCommands } from '../kit/environment.ts';
import { mutationsCommand } from './lab-mutations.ts';
import { labResult, lessonOf } from './lab-result.ts';
import { outputFile } from './output-file.ts';
import { skippedLines } from './skipped-lines.ts';
import { checkReportDirectory, writeReports } from './write-reports.ts';

/**
 * `mqlab lab list` and `mqlab lab run`. The labs are loaded only when asked for: a broker must not carry them.
 */
interface RunFlags {
  readonly all?: boolean;
  readonly target?: string[];
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly topicPrefix?: string;
  readonly killBroker?: string;
  readonly startBroker?: string;
  readonly pauseBroker?: string;
  readonly resumeBroker?: string;
  readonly client?: string[];
  readonly profile: string;
  readonly seed?: string;
  readonly runs?: string;
  readonly replay?: string;
  readonly input?: string;
  readonly key?: string;
  readonly encoding?: string;
  readonly out: string;
  readonly redis?: string;
  readonly postgres?: string;
  readonly history?: string;
  readonly json?: boolean;
}

export function labCommand(): Command {
  const lab = new Command('lab').description('run what is said about queues, and see');
  lab
    .command('list')
    .description('the labs, their questions and claims')
    .option('--json', 'one JSON object a line')
    .action(async (flags: { json?: boolean }) => {
      const { labNames, loadLab } = await import('../kit/registry.ts');
      for (const name of labNames()) {
        const { title, question, claims, scenarios } = await loadLab(name);
        if (flags.json) {
          say(JSON.stringify({ lab: name, title, question, claims, scenarios: scenarios.map((each) => each.id) }));
        } else {
          say(`${name.padEnd(18)} ${question}\n${' '.repeat(19)}claims ${claims.join(', ')}\n`);
        }
      }
    });
  lab
    .command('run [names...]')
    .description('run labs and write their reports')
    .option('--all', 'every lab')
    .option('--target <targets...>', 'sim, local, external (default: sim and local)')
    .option('--bootstrap-server <host:port>', 'run against a cluster that is already there: target external')
    .option(
      '--command-config <file>',
      "a properties file with that cluster's security: security.protocol, sasl.*, ssl.*",
    )
    .option('--topic-prefix <prefix>', TOPIC_PREFIX_HELP)
    .option('--kill-broker <command>', 'kills a broker of that cluster; {id} stands for its id. With it --start-broker')
    .option('--start-broker <command>', 'starts it again')
    .option('--pause-broker <command>', 'stops a broker of that cluster in its tracks. With it --resume-broker')
    .option('--resume-broker <command>', 'lets it go on')
    .option('--client <clients...>', 'mqlab, kafkajs, platformatic (default: each that a lab names)')
    .option('--profile <profile>', 'quick or full', 'quick')
    .option('--seed <n>', 'the seed of the search')
    .option('--runs <n>', 'plans for each scenario, at least 1 (default: set by the scenario and profile)')
    .option('--replay <token>', 'one run, from the token that a verdict names')
    .option(
      '--input <file>',
      'records of your own: NDJSON, JSON or a table (CSV); the first 20,000, at most 16 Mi characters',
    )
    .option('--key <field>', 'the field that is the key (default: the first)')
    .option('--encoding <name>', 'of a file that is neither UTF-8 nor UTF-16: windows-1252, gb18030 …')
    .option('--redis <url>', 'a Redis server for the labs that use one')
    .option('--postgres <url>', 'a PostgreSQL server for the labs that use one')
    .option('--out <dir>', 'where reports are written', REPORTS_OUT)
    .option('--history <file>', 'with --replay: write the history to this file')
    .option('--json', 'one JSON object a line for each verdict')
    .action(async (names: string[], flags: RunFlags) => {
      const run = names.includes(PLAYGROUND) ? replayPlayground : flags.replay === undefined ? runLabs : replay;
      let hasUncaught = false;
      // It cannot be traced to one lab while several are running. They finish, and the command fails.
      const onUncaught = (error: unknown): void => {
        hasUncaught = true;
        note(`mqlab: uncaught error: ${error instanceof Error ? error.stack : error}`);
      };
      const isSeveral = flags.all === true || names.length > 1;
      const ended = await withCleanup(() => run(names, flags), isSeveral ? { onUncaught } : {});
      const code = hasUncaught ? EXIT_FAILED : ended;
      // Connections cut by reset may leave requests that the runtime waits for at its own end, for ever: everything is written by now.
      process.stdout.write('', () => process.exit(code));
    });
  lab.addCommand(mutationsCommand());
  for (const each of lab.commands) ruled(each, each.name() === 'run' ? RUN_RULES : {});
  return lab;
}

const EXIT_FAILED = 1;

/** A token says all of what is run. */
const RUN_RULES: FlagRules = {
  '--replay': { not: ['--all', '--target', '--client', '--profile', '--seed', '--runs', '--out'] },
  '--command-config': { with: ['--bootstrap-server'] },
  '--topic-prefix': { with: ['--bootstrap-server'] },
  '--history': { with: ['--replay'] },
  '--key': { with: ['--input'] },
  '--encoding': { with: ['--input'] },
  '--kill-broker': { with: ['--start-broker'] },
  '--start-broker': { with: ['--kill-broker'] },
  '--pause-broker': { with: ['--resume-broker'] },
  '--resume-broker': { with: ['--pause-broker'] },
};

/** Reads the user's file, so that what is wrong with it ends the command before anything runs, and says how it was read. */
async function inputOf({ input, key, encoding }: RunFlags) {
  if (input === undefined && key !== undefined) throw new UsageError('--key names a field of --input FILE: give both');
  if (input === undefined && encoding !== undefined)
    throw new UsageError('--encoding is that of --input FILE: give both');
  if (input === undefined) return {};
  const options = {
    file: input,
    ...(key === undefined ? {} : { key }),
    ...(encoding === undefined ? {} : { encoding }),
  };
  const { sharedInputWithNotes } = await import('../kit/records-file/input.ts');
  for (const each of (await sharedInputWithNotes(options)).notes) note(each);
  return options;
}

function serversOf(flags: RunFlags): Record<string, string> {
  return {
    ...(flags.redis === undefined ? {} : { redis: flags.redis }),
    ...(flags.postgres === undefined ? {} : { postgres: flags.postgres }),
  };
}

/** Where and with what to run, as the user says it. */
async function environmentOf(flags: RunFlags): Promise<Environment> {
  return {
    bootstrap: flags.bootstrapServer,
    commandConfig: flags.commandConfig === undefined ? undefined : checkedCommandConfig(flags.commandConfig),
    topicPrefix: flags.topicPrefix === undefined ? undefined : checkedTopicPrefix(flags.topicPrefix),
    nodeCommands: nodeCommandsOf(flags),
    options: serversOf(flags),
    input: await inputOf(flags),
  };
}

/** The user's commands for nodes of their cluster: in pairs, since every run ends with a whole cluster. */
function nodeCommandsOf(flags: RunFlags): NodeCommands | undefined {
  const { killBroker: kill, startBroker: start, pauseBroker: pause, resumeBroker: resume } = flags;
  if ((kill === undefined) !== (start === undefined)) {
    throw new UsageError('--kill-broker and --start-broker go together: allowed are both or none');
  }
  if ((pause === undefined) !== (resume === undefined)) {
    throw new UsageError('--pause-broker and --resume-broker go together: allowed are both or none');
  }
  if (kill === undefined && pause === undefined) return undefined;
  if (flags.bootstrapServer === undefined) {
    throw new UsageError(
      'commands for brokers are for a cluster that is already there: give --bootstrap-server HOST:PORT',
    );
  }
  return { kill, start, pause, resume };
}

async function namesOf(names: readonly string[], flags: RunFlags): Promise<string[]> {
  const { labModule, labNames } = await import('../kit/registry.ts');
  if (flags.all) {
    if (names.length > 0) throw new UsageError('name labs or say --all, not both');
    return labNames();
  }
  if (names.length === 0) throw new UsageError(`name a lab or say --all; labs: ${labNames().join(', ')}`);
  for (const name of names) labModule(name);
  return [...new Set(names)];
}

async function runLabs(named: readonly string[], flags: RunFlags): Promise<number> {
  const { TARGET_KINDS } = await import('../kit/targets/target.ts');
  const { CLIENT_NAMES } = await import('../kit/drivers/driver.ts');
  const { runLabs } = await import('../kit/engine/run-lab.ts');
  const { exitCodeOf, verdictLine } = await import('../kit/verdict.ts');
  const names = await namesOf(named, flags);
  const targets = flags.target?.map((each) => oneOf('--target', each, TARGET_KINDS));
  if (targets?.includes('external') && flags.bootstrapServer === undefined) {
    throw new UsageError('--target external needs --bootstrap-server HOST:PORT');
  }
  const options = {
    profile: oneOf('--profile', flags.profile, ['quick', 'full']),
    targets,
    clients: flags.client?.map((each) => oneOf('--client', each, CLIENT_NAMES)),
    seed: flags.seed === undefined ? undefined : wholeNumber('--seed', flags.seed, 0, 0xffff_ffff),
    runs: flags.runs === undefined ? undefined : wholeNumber('--runs', flags.runs, 1),
    ...(await environmentOf(flags)),
  };
  await checkReportDirectory(flags.out, names);
  if (flags.bootstrapServer !== undefined && (targets?.includes('external') ?? true)) {
    const prefix = options.topicPrefix ?? TOPIC_PREFIX_DEFAULT;
    note(
      `Topics and groups on ${flags.bootstrapServer} get the prefix ${prefix}<run id>- and are deleted after each run. Transactional ids stay until they expire.`,
    );
  }
  const progress = new Progress();
  progress.show(names.join(', '), 0, 0, 'starts');
  const began = performance.now();
  const runs: LabRunData[] = [];
  const onProgress = ({ lab, part, done, of, note }: LabProgress): void =>
    progress.show(
      names.length === 1 ? `${lab}: ${part}` : `[${runs.length}/${names.length}] ${lab}: ${part}`,
      done,
      of,
      note,
    );
  const failed = new Map<string, unknown>();
  const onRun = ({ data, skipped }: LabRun): void => {
    progress.clear();
    runs.push(data);
    if (flags.json) for (const row of data.verdicts) console.log(verdictLine(row));
    else say(`${labResult(data)}\n`);
    // A scenario that needs an external cluster is not worth a line in every default run.
    const isNarrowed = flags.bootstrapServer !== undefined || targets !== undefined || flags.client !== undefined;
    const lines = skippedLines(data, isNarrowed ? skipped : [], flags.bootstrapServer !== undefined);
    if (lines.length > 0) (flags.json ? note : say)(`${lines.join('\n')}\n`);
  };
  const onError = (lab: string, error: unknown): void => {
    progress.clear();
    failed.set(lab, error);
    if (names.length > 1) note(`mqlab: lab ${lab} failed: ${messageOf(error)}`);
  };
  await runLabs(names, { ...options, onProgress }, onRun, onError).finally(() => progress.clear());
  if (names.length === 1 && failed.size > 0) throw failed.get(names[0]!);
  if (runs.length > 0) await writeReports(flags.out, { runs });
  const rows = runs.flatMap((run) => run.verdicts);
  const code = exitCodeOf(rows);
  if (!flags.json && runs.length > 0) {
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    say(
      rows.length === 0
        ? 'No verdicts: no scenario ran.'
        : `${rows.length} ${rows.length === 1 ? 'verdict' : 'verdicts'} in ${seconds} s: ${OUTCOMES[code]}`,
    );
    if (names.length > 1) say(`Read ${relative('.', join(flags.out, 'index.html'))}, or: ${called('report serve')}`);
    else if (rows.length > 0) printLesson(names[0]!, flags.out);
  }
  if (failed.size === 0) return code;
  note(`mqlab: ${failed.size} of ${names.length} labs failed and have no new report: ${[...failed.keys()].join(', ')}`);
  return EXIT_FAILED;
}

const OUTCOMES: Readonly<Record<number, string>> = {
  0: 'each as its lab expects',
  1: 'at least one is not what its lab expects',
  3: 'at least one is inconclusive',
};

/** What is to be learnt, and where the rest of it stands. */
function printLesson(lab: string, out: string): void {
  const page = join(out, `${lab}.md`);
  if (!existsSync(page)) return;
  const lesson = lessonOf(readFileSync(page, 'utf8'));
  if (lesson !== null) say(`\n${wrap(lesson)}`);
  say(`\nRead on in ${relative('.', page)}, or in the browser: ${called('report serve')}`);
}

function historyWriter({ history }: RunFlags): (text: string) => void {
  return history === undefined ? () => {} : outputFile(history, 'history');
}

/** It is no lab that could search: somebody plays it in the page, and what they found is replayed. */
const PLAYGROUND = 'playground';

async function replayPlayground(names: readonly string[], flags: RunFlags): Promise<number> {
  const { replay: token, input, bootstrapServer } = flags;
  if (names.length !== 1 || token === undefined || input !== undefined || bootstrapServer !== undefined) {
    throw new UsageError(
      `the playground is played in the page (${called('report serve')}); here it replays what it found: mqlab lab run ${PLAYGROUND} --replay TOKEN [--history FILE] [--json]`,
    );
  }
  const { replaySession } = await import('../playground/replay.ts');
  const { PlanError } = await import('../playground/plan.ts');
  const writeHistory = historyWriter(flags);
  try {
    const { lines, verdicts, historyText } = await replaySession(token);
    writeHistory(historyText);
    if (flags.json) for (const verdict of verdicts) console.log(JSON.stringify(verdict));
    else for (const line of lines) say(line);
    return 0;
  } catch (error) {
    throw error instanceof PlanError ? new UsageError(`--replay: ${error.message}`) : error;
  }
}

async function replay(names: readonly string[], flags: RunFlags): Promise<number> {
  const { runReplay } = await import('../kit/engine/run-replay.ts');
  const { exitCodeOf, verdictLine } = await import('../kit/verdict.ts');
  const [name] = await namesOf(names, flags);
  if (names.length !== 1 || name === undefined)
    throw new UsageError('--replay goes with one lab: mqlab lab run NAME --replay TOKEN');
  const writeHistory = historyWriter(flags);
  const { rows, lines, historyText, otherHistory } = await runReplay(
    name,
    flags.replay as string,
    await environmentOf(flags),
  );
  writeHistory(historyText);
  if (otherHistory !== undefined) note(otherHistory.text);
  if (flags.json) for (const row of rows) console.log(verdictLine({ ...row, otherHistory }));
  else {
    for (const line of lines) say(line);
    for (const row of rows) say(`${row.claim} ${row.variant}: ${row.verdict}; history ${row.historyHash}`);
  }
  return exitCodeOf(rows);
}
